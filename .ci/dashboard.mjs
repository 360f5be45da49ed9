// Prints the queries of ops/dashboard.json as recording rules, so that promtool can check that they are PromQL.
import { readFileSync } from "node:fs";

/** @type {{ panels: { targets?: { expr: string }[] }[] }} */
const dashboard = JSON.parse(readFileSync(new URL("../ops/dashboard.json", import.meta.url), "utf8"));
const rules = dashboard.panels
  .flatMap((panel) => panel.targets ?? [])
  .map(({ expr }, index) => ({ record: `dashboard:query${index}`, expr: expr.replaceAll("$instance", ".*") }));

console.log(JSON.stringify({ groups: [{ name: "dashboard", rules }] }));
