// The rules for JavaScript and TypeScript files that .ci/lint-new passes to ESLint.
import js from '@eslint/js';
import { defineConfig } from 'eslint/config';
import globals from 'globals';
import typescript from 'typescript-eslint';

export default defineConfig(
  js.configs.recommended,
  { files: ['**/*.{ts,tsx,mts,cts}'], extends: [typescript.configs.recommended] },
  { languageOptions: { globals: { ...globals.node, ...globals.browser } } },
  // These files are older than the rule.
  { files: ['clients/js/examples/game/page/player.js', 'node/api/web/account.js'], rules: { 'preserve-caught-error': 'off' } },
);
