package intent

// An IDList is a list of ids. In CBOR it is a list of byte strings, as a []ID is. It encodes itself, because a library copies each array by reflection,
// byte by byte, and a height has ten thousand of them.
type IDList []ID

// cborNull is how a nil slice is encoded.
const cborNull = "\xf6"

// MarshalCBOR implements cbor.Marshaler.
func (l IDList) MarshalCBOR() ([]byte, error) {
	if l == nil {
		return []byte(cborNull), nil
	}
	b := appendHead(make([]byte, 0, 9+len(l)*(2+len(ID{}))), cborArray, uint64(len(l)))
	for i := range l {
		b = appendBytes(b, l[i][:])
	}
	return b, nil
}

// UnmarshalCBOR implements cbor.Unmarshaler. It reads only what MarshalCBOR writes.
func (l *IDList) UnmarshalCBOR(b []byte) error {
	if string(b) == cborNull {
		*l = nil
		return nil
	}
	r := reader{b: b}
	n, err := r.expect(cborArray, "a list of ids")
	if err != nil {
		return err
	}
	if size := 2 + len(ID{}); len(r.b)%size != 0 || n != uint64(len(r.b)/size) {
		return badEncoding("is not as long as its ids")
	}

	*l = make(IDList, n)
	for i := range *l {
		if err := r.fixed((*l)[i][:]); err != nil {
			return err
		}
	}
	return nil
}
