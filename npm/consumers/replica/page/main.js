// Opens the tags, and gives the tests the package and a way to hold back this tab's messages.

import * as quorate from "../node_modules/quorate/dist/replica/browser/index.js";

const { postMessage } = BroadcastChannel.prototype;
/** The messages that wait for `release`, once `hold` was called. */
const held = [];

function hold() {
  BroadcastChannel.prototype.postMessage = function (message) {
    held.push(() => postMessage.call(this, message));
  };
}

function release() {
  BroadcastChannel.prototype.postMessage = postMessage;
  for (const post of held.splice(0)) post();
}

const heard = [];
const opened = quorate.TagTabs.open("mail").then((tags) => {
  tags.subscribe((changes) => heard.push(changes ?? "another tab"));
  globalThis.tags = tags;
});

Object.assign(globalThis, { quorate, opened, heard, held, hold, release });
