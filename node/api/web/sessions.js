// The forms that let another key spend, and that end its sessions.
import { connected } from "./account.js";
import { submit } from "./activity.js";
import { field, formAt } from "./controls.js";
import { readAddress, readAmount } from "./input.js";
import { client, mintNamed } from "./network.js";
import { onSubmit } from "./notice.js";

/** Wires the forms. */
export function startSessions() {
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
    const signer = connected();
    const key = readAddress(revoke, "key", signer.address);
    await submit((options) => client.revokeSession({ signer, key }, options));
  });
}
