/**
 * Starts Chromium's headless shell, which is the same engine without windows, tabs and toolbars. A new page takes a fifth
 * of the CPU time there. Use `launchChromium` to test what the browser around the page does, such as permissions, the
 * clipboard, the Back button, or iframes of other sites.
 */
import { type Browser, chromium } from 'playwright-core'
import { headlessShellPath } from '../install/chromium.mjs'
import { launchChromium } from './launch-chromium.ts'

/** Starts the whole browser if the machine has no shell, or if `CHROMIUM_PATH` names a browser. */
export function launchHeadlessShell(...more: readonly string[]): Promise<Browser> {
  const executablePath = headlessShellPath()
  if (executablePath === undefined) return launchChromium(...more)
  return chromium.launch({ executablePath, args: ['--no-sandbox', '--disable-gpu', '--disable-quic', ...more] })
}
