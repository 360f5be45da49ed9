// The links that take a phone without a wallet to the same page in a wallet app.
import { link } from "./controls.js";
import { isPublic } from "./links.js";

/** The "Browse" deeplinks of docs.phantom.com and docs.solflare.com. */
const walletApps = { Phantom: "https://phantom.app/ul/browse/", Solflare: "https://solflare.com/ul/v1/browse/" };

/** Reports whether a wallet app can use this page. It needs HTTPS, and its phone's loopback has no node. */
const opensInApps = () =>
  location.protocol === "https:" && !/^(.*\.)?localhost$|^127\.[\d.]+$|^\[::1\]$/.test(location.hostname);

function draw() {
  // The apps' makers get the address. One with a fragment is a link that was meant to be passed on.
  const apps = isPublic || location.hash ? Object.entries(walletApps) : [];
  const page = `${encodeURIComponent(location.href)}?ref=${encodeURIComponent(location.origin)}`;
  for (const place of document.querySelectorAll(".apps")) {
    const links = apps.map(([name, browse]) => link(`Open in ${name}`, browse + page));
    place.replaceChildren(...links);
  }
}

/** Fills the elements of the class "apps". The style sheet shows them only on a touch screen without a wallet. */
export function startWalletApps() {
  if (!opensInApps()) return;
  window.addEventListener("hashchange", draw);
  draw();
}
