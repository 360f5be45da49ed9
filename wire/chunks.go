package wire

// Chunks is all that anyone needs to settle a decided height.
type Chunks struct {
	Certificate Hex   `json:"certificate"`
	Chunks      []Hex `json:"chunks"`
}
