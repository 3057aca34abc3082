// Preloaded into the operator, so that it prints each observation as a line of JSON.

import { Autoscaler } from "quorate/autoscale";

const { decide } = Autoscaler.prototype;

Autoscaler.prototype.decide = function (seen, now) {
  console.log(JSON.stringify({ ...seen, now }));
  return decide.call(this, seen, now);
};
