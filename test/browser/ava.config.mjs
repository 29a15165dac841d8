/** These tests need a browser, so `npm test` skips them. Run them with `npm test -- --browser`. */
export default { files: ['{test,private}/**/*.browser.mjs'], timeout: '30m' }
