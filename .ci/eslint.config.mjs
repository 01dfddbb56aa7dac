// .ci/lint copies this beside the packages of package.json. tsc finds undefined names.
import js from '@eslint/js';
import stylistic from '@stylistic/eslint-plugin';

export default [js.configs.recommended, {
  plugins: {stylistic},
  languageOptions: {sourceType: 'script'},
  rules: {
    'no-undef': 'off',
    'eqeqeq': 'error',
    'no-eval': 'error',
    'no-restricted-properties': [
      'error', {property: 'innerHTML'}, {property: 'outerHTML'}, {property: 'insertAdjacentHTML'}],
    'no-var': 'error',
    'prefer-const': 'error',
    'stylistic/max-len': ['error', 100],
    'stylistic/quotes': ['error', 'single'],
    'stylistic/semi': 'error',
  },
}];
