// Opens the tags, and gives the tests the package and a way to hold back this tab's messages.

/** The fragment of the URL may name the directory of another release, whose files lie elsewhere. */
async function loadPackage() {
  const folder = `/${location.hash.slice(1) || "node_modules/quorate"}`;
  const { exports } = await (await fetch(`${folder}/package.json`)).json();
  const entry = exports["./replica/browser"];
  return import(`${folder}/${entry.default ?? entry}`);
}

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
const opened = loadPackage().then(async (quorate) => {
  const tags = await quorate.TagTabs.open("mail");
  tags.subscribe((changes) => heard.push(changes ?? "another tab"));
  Object.assign(globalThis, { quorate, tags });
});

Object.assign(globalThis, { opened, heard, held, hold, release });
