// Package api is the HTTP server of a node: its routes, limits and OpenAPI document.
//
// [New] makes a [Server] for a [Backend], which has the data:
//
//	server, err := api.New(api.Config{Backend: backend, Network: file.Intents()})
//	if err != nil {
//		return err
//	}
//	return server.Serve(ctx, listener)
//
// The types of requests and answers are those of package wire. The pages, the sign-in and the
// reference are packages below it, and descriptions.yaml has the words of the OpenAPI document.
// There is no package-level state, so many nodes can serve from one process.
package api
