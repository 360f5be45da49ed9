// The wallet page. It trusts the network file and what it can prove by it. Each part has a file of its own.
import { startAccount } from "./account.js";
import { startActivity } from "./activity.js";
import { startAmended } from "./amended.js";
import { startAuctions } from "./auctions.js";
import { startBalances } from "./balances.js";
import { startBids } from "./bids.js";
import { startCards } from "./cards.js";
import { startCharges } from "./charges.js";
import { startCheckout } from "./checkout.js";
import { startConnect } from "./connect.js";
import { startDeal } from "./deal.js";
import { at } from "./dom.js";
import { startFunds } from "./funds.js";
import { startGoods } from "./goods.js";
import { keepFocus, startTabs } from "./keyboard.js";
import { readPublicPage } from "./links.js";
import { startMarket } from "./market.js";
import { openNetwork, showSuccessor } from "./network.js";
import { failed, quiet, reviewNotice } from "./notice.js";
import { startOutbox } from "./outbox.js";
import { startPay } from "./pay.js";
import { startPractice } from "./practice.js";
import { startReceived } from "./received.js";
import { startRequest } from "./request.js";
import { startSell } from "./sell.js";
import { startSessionForm } from "./sessionform.js";
import { startSessions } from "./sessions.js";
import { startSessionState } from "./sessionstate.js";
import { startSpent } from "./spent.js";
import { watchPointer } from "./steady.js";
import { startSubscribe } from "./subscribe.js";
import { startTransfers } from "./transfers.js";
import { startVault } from "./vault.js";
import { startWalletApps } from "./walletapps.js";

startTabs();
keepFocus();
watchPointer();
at("notice-close").onclick = quiet;
document.addEventListener("input", reviewNotice);

async function start() {
  await openNetwork();
  startAmended();
  startAccount();
  startActivity();
  startOutbox();
  startVault();
  startBalances();
  startFunds();
  startGoods();
  startPay();
  startRequest();
  startReceived();
  startSpent();
  startTransfers();
  startMarket();
  startSell();
  startBids();
  startAuctions();
  startSessionState();
  startCharges();
  startSessions();
  startSessionForm();
  startCheckout();
  startSubscribe();
  startDeal();
  startCards();
  startConnect();
  startWalletApps();

  // The page works without these three, and the next visit tries them again.
  showSuccessor().catch(() => {});
  readPublicPage().catch(() => {});
  await startPractice().catch(() => {});
  at("wallets").removeAttribute("aria-busy");
}

start().catch(failed);
