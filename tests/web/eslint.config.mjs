/* eslint.config.mjs -- what the web client and its tests are checked for, beside types (tsc). */
import js from '@eslint/js';
import globals from 'globals';

export default [
    { ignores: ['**/node_modules/', '**/build*/'] },
    js.configs.recommended,
    {
        languageOptions: {
            // The names in capitals are put in by build.mjs.
            globals: {
                ...globals.browser,
                ...globals.node,
                ENCRYPTION_WORKER: 'readonly',
                TICKER: 'readonly',
                FILES: 'readonly',
                LIBRARY: 'readonly',
                TEXTS: 'readonly',
                VIEWER_FILES: 'readonly',
                VIEWER_STYLE: 'readonly',
                SCREENS_STYLE: 'readonly',
                INTERACTIVE_STYLE: 'readonly',
            },
        },
        rules: {
            eqeqeq: 'error',
            'no-unused-vars': [
                'error',
                { args: 'none', caughtErrors: 'none', ignoreRestSiblings: true },
            ],
            'prefer-const': 'error',
        },
    },
];
