'use client';

import { createParadoxClient, createWebStore } from '@phantom-paradox/client';
import { createKeypairSigner, parseNetworkFile } from '@phantom-paradox/core';
import { ParadoxProvider, useIntent, usePay } from '@phantom-paradox/react';
import { createElement, useEffect, useState } from 'react';

function Button ({ wish }) {
  const [reference] = useState(() => crypto.randomUUID()); // All clicks on this button are one tip.
  const { dispatch, data, status } = usePay();
  const state = useIntent(data?.id).data?.state;
  return createElement('button', { onClick: () => dispatch({ ...wish, reference }).catch(console.error) }, state ?? status);
}

export function Tip ({ file, nodes, seed, terms }) {
  const [client, setClient] = useState();
  useEffect(() => setClient(createParadoxClient({ network: parseNetworkFile(file), nodes, store: createWebStore(localStorage) })), [file, nodes]);

  const wish = { ...terms, signer: createKeypairSigner(Uint8Array.from(seed)) };
  return client && createElement(ParadoxProvider, { client }, createElement(Button, { wish }));
}
