/** These tests need a browser, so `npm test` skips them. Run them with `npm test -- --browser`. */
export default { files: ['test/browser/*.browser.mjs'], timeout: '30m' }
