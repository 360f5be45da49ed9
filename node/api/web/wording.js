// The sentences of histories, for the wallet page (sentences.js) and for the pages that a node renders
// (pages/wording.go). The node parses the object as JSON, so it can have neither comments nor a trailing comma.
//
//   {Pay|Paid}  a verb, before and after it has happened
//   {amount}    a value
//   [ to {who}] a part that is left out if its value is missing
export const wording = {
  "pay": "{Pay|Paid} {amount} to {who}",
  "receive": "{Receive|Received} {amount} from {who}",
  "refund": "{Refund|Refunded} {amount} to {who}",
  "receiveRefund": "{Receive|Received} a refund of {amount} from {who}",
  "payShare": "{Pay|Paid} {amount} to {who} as a share of a payment",
  "receiveShare": "{Receive|Received} {amount} as a share of a payment from {who}",
  "receiveSaleShare": "{Receive|Received} {amount} as a share of a sale of {goods}",
  "receiveRoyalty": "{Receive|Received} {amount} as a royalty on a sale of {goods}",

  "ask": "{Offer|Offered} {goods} for {amount}[, only to {who}]",
  "buy": "{Buy|Bought}[ {goods}][ from {who}] for {amount}",
  "sell": "{Sell|Sold} {goods} to {who} and {receive|received} {amount}",
  "deliverGoods": "{Deliver|Delivered} {amount} to the buyer {who}",
  "receiveGoods": "{Receive|Received} {amount} from the seller {who}",
  "issue": "{Issue|Issued} {goods}[ to {who}][ with a royalty of {rate}]",
  "receiveItem": "{Receive|Received} the new item {goods} from {who}",
  "cancel": "{Cancel|Cancelled} an earlier payment, purchase or offer",

  "budget": "{Give|Gave} {who} a budget of {limit}[ for payments to {payees}]",
  "raiseBudget": "{Raise|Raised} the budget of {who} to {limit}[ for payments to {payees}]",
  "lowerBudget": "{Lower|Lowered} the budget of {who} to {limit}[ for payments to {payees}]",
  "changeBudget": "{Change|Changed} the budget of {who} to {limit}[ for payments to {payees}]",
  "revoke": "{End|Ended} the budget of {who}",
  "receiveBudget": "{Get|Got} a budget of {limit} from {who}",
  "loseBudget": "{Lose|Lost} the budget from {who}",

  "open": "{Open|Opened} a balance in {token}",
  "deposit": "{Deposit|Deposited} {amount}",
  "request": "{Ask|Asked} to withdraw {amount}",
  "requestAll": "{Ask|Asked} to withdraw all {token}",
  "receiveOnly": "{Make|Made} the balance in {token} receive-only",
  "cancelRequest": "{Cancel|Cancelled} the request to withdraw {token}",
  "withdraw": "{Withdraw|Withdrew} {amount}",
  "close": "{Close|Closed} the balance in {token}",
  "delegate": "{Allow|Allowed} {who} to spend up to {amount}",
  "landing": "{Earn|Earned} {amount} for settling payments on Solana",
  "fees": "{Earn|Earned} {amount} in fees[ and {pass|passed} {part} on to the members][ from {who}]",

  "unknown": "{Take|Took} part in something whose details this node lacks"
};
