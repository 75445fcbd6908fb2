/** What tests cannot do on Windows. Write `context.skip(IS_WINDOWS, NO_SIGNALS)`: the summary then shows the reason. */
export const IS_WINDOWS = process.platform === 'win32'
export const NO_SIGNALS = 'Windows has no signals that pause a process, or end it gently.'
export const NO_FILE_MODES = 'Windows has no file modes.'
/** The mode that Node reports for a file that only its owner may use. */
export const PRIVATE_MODE = IS_WINDOWS ? 0o666 : 0o600
