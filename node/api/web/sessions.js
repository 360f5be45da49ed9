// The list of sessions, and the forms that let another key spend, and that end its sessions.
import { connected, onAccount, onState, signer as account } from "./account.js";
import { submit } from "./activity.js";
import { button, field, formAt, short, showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { readAddress, readAmount } from "./input.js";
import { client, mintNamed, money } from "./network.js";
import { attempt, onSubmit } from "./notice.js";
import { poll } from "./poll.js";

/** @param {string} key */
const end = (key) =>
  submit((options) => client.revokeSession({ signer: connected(), key }, options), `End the sessions of ${short(key)}`);

/** @param {string} key @param {string} text */
function drawSession(key, text) {
  const what = make("div", "", make("b", "", short(key)), make("span", "soft", text));
  const action = button("Revoke", (pressed) => attempt(pressed, () => end(key)));
  what.title = key;
  return make("li", "", what, action);
}

const look = poll(async () => {
  if (account === undefined || at("sessions").hidden) return undefined;
  const [live, pending] = await Promise.all([client.sessions(account.address), client.pendingSessions(account.address)]);
  const rows = [
    ...live.map(({ key, mint, used, maxVolume, revoke }) =>
      drawSession(key, `has spent ${money(used, mint)} of ${money(maxVolume, mint)}${revoke && "; is being revoked"}`),
    ),
    ...pending.map(({ key, mint, maxVolume }) => drawSession(key, `pending, for ${money(maxVolume, mint)}`)),
  ];
  showRows(at("keys"), rows, "No other key can spend for you.");
  return undefined;
});

/** Wires the list and the forms. */
export function startSessions() {
  at("tab-sessions").addEventListener("click", look);
  onAccount(look);
  onState(look);

  const open = formAt("open");
  onSubmit(open, async () => {
    const signer = connected();
    const mint = mintNamed(field(open, "mint").value);
    const key = readAddress(open, "key", signer.address);
    const session = { signer, key, mint: mint.mint, maxVolume: readAmount(open, mint, "maxVolume") };
    await submit((options) => client.openSession({ ...session, actions: ["buy", "pay"] }, options));
  });

  const revoke = formAt("revoke");
  onSubmit(revoke, async () => {
    await end(readAddress(revoke, "key", connected().address));
  });
}
