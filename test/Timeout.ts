/** The test timeout. It only catches hangs, and is long so that no test fails on a busy machine. */
export const TEST_TIMEOUT_S = 1200
export const TEST_TIMEOUT_MS = 1000 * TEST_TIMEOUT_S
