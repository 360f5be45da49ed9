// The part of the operator's page that shows what the node has earned and spent by settling.
import { at, make } from "./dom.js";
import { units } from "./figures.js";
import { dateOf } from "./time.js";

/** @typedef {{ mint: string, symbol: string, decimals: number, amount: string }} Earning */
/** @typedef {{ spent: string, earned: Earning[] }} Period */

/** @param {string} lamports */
const sol = (lamports) => `${units(lamports, 9)} SOL`;

/**
 * @param {string} title
 * @param {string[]} figures
 */
function row(title, figures) {
  const line = make("tr");
  line.append(make("td", "", title), ...figures.map((figure) => make("td", "num", figure)));
  return line;
}

/**
 * Shows the figures of the node's status. A node that does not settle has none, and the section is then hidden.
 * @param {Period & { recent: Period, since: number, lamports: string, payer: string } | undefined} settling
 */
export function showEarnings(settling) {
  at("earnings").hidden = settling === undefined;
  if (settling === undefined) return;

  const periods = [settling.recent, settling];
  const rewards = settling.earned.map(({ mint, symbol, decimals }) => {
    const amounts = periods.map(({ earned }) => earned.find((e) => e.mint === mint)?.amount ?? "0");
    return row(`Rewards in ${symbol}`, amounts.map((amount) => `${units(amount, decimals)} ${symbol}`));
  });

  at("earnings-rows").replaceChildren(
    ...(rewards.length > 0 ? rewards : [row("Rewards", ["none", "none"])]),
    row("Spent on settling", periods.map(({ spent }) => sol(spent))),
  );

  const history = Object.assign(make("a", "", "fee payer"), { href: `wallet/${encodeURIComponent(settling.payer)}` });
  at("earnings-note").replaceChildren(
    `This node has counted since ${dateOf(settling.since)}. Its `, history, ` has ${sol(settling.lamports)} left.`,
  );
}
