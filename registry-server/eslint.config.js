import js from '@eslint/js';

const markup = ['innerHTML', 'outerHTML', 'insertAdjacentHTML'].map(property => ({
  property,
  message: 'Names and metadata are untrusted. Bind them as text.',
}));

export default [
  js.configs.recommended,
  // The type checker finds undefined names, and knows the browser's globals.
  {rules: {'no-undef': 'off', eqeqeq: 'error', 'prefer-const': 'error', 'no-restricted-properties': ['error', ...markup]}},
];
