"use client";

import { useConnectionState } from "quorate/react";
import { createElement as h, useEffect, useState } from "react";

import { merge } from "../programs/merge.js";

export function Client() {
  const [text, setText] = useState("");
  const { status } = useConnectionState(null);
  useEffect(() => void merge("client").catch(String).then(setText), []);
  return text ? h("output", null, `${text}: ${status}`) : status;
}
