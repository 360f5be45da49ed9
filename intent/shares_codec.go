package intent

import "encoding/json"

// In CBOR a share is the list [key, amount], and in JSON the object {"to", "amount"}.

const shareObjectRule = "must have objects with exactly a key in to and a decimal string in amount"

func (i *Intent) appendShares(b []byte) []byte {
	b = appendHead(b, cborArray, uint64(len(i.Shares)))

	for k := range i.Shares {
		b = appendBytes(appendHead(b, cborArray, 2), i.Shares[k].To[:])
		b = appendHead(b, cborUint, i.Shares[k].Amount)
	}

	return b
}

func (r *reader) shares(d *draft) error {
	n, err := r.expect(cborArray, "a list")
	if err != nil {
		return err
	}

	if n > MaxShares {
		return badEncoding(sharesRule)
	}

	d.Shares = make([]Share, n)
	for k := range d.Shares {
		if err := r.share(d, &d.Shares[k]); err != nil {
			return err
		}
	}

	return nil
}

func (r *reader) share(d *draft, s *Share) error {
	if size, err := r.expect(cborArray, "a list"); err != nil || size != 2 {
		return badEncoding("must have lists of a key and an amount")
	}

	if err := r.fixed(s.To[:]); err != nil {
		return err
	}

	return r.number(d, fieldShares, &s.Amount, BadAmount)
}

func (i *Intent) appendSharesJSON(b []byte) []byte {
	if len(i.Shares) == 0 {
		return b
	}

	b = append(b, `,"shares":[`...)

	for k := range i.Shares {
		if k > 0 {
			b = append(b, ',')
		}

		b = appendKeyJSON(b, `{"to":"`, &i.Shares[k].To)
		b = append(appendNumberJSON(b, `,"amount":"`, i.Shares[k].Amount, true), '}')
	}

	return append(b, ']')
}

// shares reads the list of shares, whose first token is t.
func (p *jsonReader) shares(d *draft, t json.Token) error {
	if t != json.Delim('[') {
		return malformed(fieldShares, sharesRule)
	}

	for p.dec.More() {
		if len(d.Shares) == MaxShares {
			return malformed(fieldShares, sharesRule)
		}

		to, amount, isShare := p.shareMembers()
		key, isKey := parseBase58(to)

		if !isShare || !isKey {
			return malformed(fieldShares, shareObjectRule)
		}

		s := Share{To: key}
		if err := parseDecimal(d, fieldShares, amount, &s.Amount, BadAmount); err != nil {
			return err
		}

		d.Shares = append(d.Shares, s)
	}

	if !p.consume(']') {
		return malformed(fieldShares, sharesRule)
	}

	return nil
}

// shareMembers reads an object that has exactly the strings to and amount, in either order.
func (p *jsonReader) shareMembers() (to, amount string, ok bool) {
	if !p.consume('{') {
		return "", "", false
	}

	var texts [4]string // two names, each followed by its value

	for k := range texts {
		t, err := p.dec.Token()
		if texts[k], ok = t.(string); err != nil || !ok {
			return "", "", false
		}
	}

	if texts[0] == "amount" {
		texts = [4]string{texts[2], texts[3], texts[0], texts[1]}
	}

	return texts[1], texts[3], texts[0] == "to" && texts[2] == "amount" && p.consume('}')
}

// consume reads a token, and reports whether it is the wanted bracket.
func (p *jsonReader) consume(want json.Delim) bool {
	t, err := p.dec.Token()

	return err == nil && t == want
}
