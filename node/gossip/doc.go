// Package gossip connects a node with the others of its network: the topics of intents and of round messages with the filter of what is
// heard and passed on, and the request protocols by which nodes get certificates, events of the vault and pooled bundles from each other.
//
// It hands round messages to the inbox of the engine and bundles to admission, and knows the engine by its published status only.
package gossip
