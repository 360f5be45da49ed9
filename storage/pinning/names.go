package pinning

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

const (
	// nameSuffix ends the name of a request: the height of its root, and when it was sent in unix
	// milliseconds. Filebase uses the name as the key of an object, so two requests with one name
	// would replace and delete each other.
	nameSuffix = " height %d at %d"
	// maxPrefix leaves room for the longest suffix within the protocol's 255 bytes.
	maxPrefix = 200
)

// prefix returns the start of the names of this node's requests.
func (c *client) prefix() string {
	if len(c.name) <= maxPrefix {
		return c.name
	}
	sum := sha256.Sum256([]byte(c.name))
	return fmt.Sprintf("%s %x", strings.ToValidUTF8(c.name[:maxPrefix-17], ""), sum[:8])
}

// nameOf returns the name of the request that is being sent for a pin.
func (c *client) nameOf(r remotePin) string {
	return c.prefix() + fmt.Sprintf(nameSuffix, r.Height, r.Sent)
}

// owns reports whether a request is this node's, and returns its height. The first release gave
// all requests the bare name; their height is 0.
func (c *client) owns(name string) (height uint64, ok bool) {
	if name == c.name {
		return 0, true
	}

	var r remotePin
	_, err := fmt.Sscanf(strings.TrimPrefix(name, c.prefix()), nameSuffix, &r.Height, &r.Sent)
	return r.Height, err == nil && name == c.nameOf(r)
}
