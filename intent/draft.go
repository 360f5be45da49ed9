package intent

// A draft is an intent that is being read from the wire or from JSON. The keys that most intents have share one allocation with the intent.
type draft struct {
	Signed
	to, mint Key

	have     fieldSet
	rangeErr error // a number that an Intent cannot hold; reported only if the rest is well-formed
}

// keyField returns the destination of a field of 32 bytes, or nil if the field is not a key.
func (d *draft) keyField(f field) *[32]byte {
	switch f {
	case fieldFrom:
		return (*[32]byte)(&d.From)
	case fieldSigner:
		d.Signer = new(Key)
		return (*[32]byte)(d.Signer)
	case fieldTo:
		d.To = &d.to
		return (*[32]byte)(&d.to)
	case fieldMint:
		d.Mint = &d.mint
		return (*[32]byte)(&d.mint)
	}
	return nil
}

// numberField returns the destination of an unsigned integer field, and the code for a number that is out of range.
func (d *draft) numberField(f field) (*uint64, Code) {
	switch f {
	case fieldAmount:
		return &d.Amount, BadAmount
	case fieldQuantity:
		return &d.Quantity, BadAmount
	case fieldMaxVolume:
		return &d.MaxVolume, BadAmount
	case fieldFee:
		return &d.Fee, BadFee
	case fieldNonce:
		return &d.Nonce, BadEncoding
	}
	return nil, ""
}

// outOfRange records a number that is negative or does not fit 64 bits.
func (d *draft) outOfRange(f field, code Code) {
	if d.rangeErr == nil {
		d.rangeErr = refuse(code, f, "must be 1 to 2^63-1")
	}
}

// finish checks the whole intent. Afterwards present() equals have.
func (d *draft) finish() (*Signed, error) {
	if err := checkFields(d.Kind, d.have, d.Item); err != nil {
		return nil, err
	}
	if d.have.has(fieldMemo) && d.Memo == "" {
		return nil, malformed(fieldMemo, "is empty; leave it out")
	}
	if d.have.has(fieldActions) && len(d.Actions) == 0 {
		return nil, malformed(fieldActions, "is empty; a session may do at least one of buy, cancel, pay")
	}

	if err := d.validateStructure(); err != nil {
		return nil, err
	}
	if d.rangeErr != nil {
		return nil, d.rangeErr
	}
	if d.have.has(fieldFee) && d.Fee == 0 {
		return nil, refuse(BadFee, fieldFee, "is zero; leave it out")
	}
	return &d.Signed, nil
}
