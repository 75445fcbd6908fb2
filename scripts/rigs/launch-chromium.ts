/**
 * Starts this machine's Chromium for tests. It draws in software, and has no sandbox, because the sandbox does not work
 * for root.
 */
import { type Browser, chromium } from 'playwright-core'
import { chromiumPath } from '../install/chromium.mjs'

const DISABLED_FEATURES = [
  // Each new window would spend a second of CPU time on the pop-ups of an address bar that it never shows.
  'WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup',
  // Chromium reads only the last list, so this one repeats the features that Playwright turns off.
  'AimEnabled,AvoidCorsURLLoaderRestartOnRedirect,AvoidUnnecessaryBeforeUnloadCheckSync,DestroyProfileOnBrowserClose',
  'HttpsFirstBalancedModeAutoEnable,HttpsUpgrades,LensOverlay,MediaRouter,NetworkTimeServiceQuerying,OptimizationHints',
  'PaintHolding,PreconnectToSearch,TcpPortRandomizationWin,ThirdPartyStoragePartitioning',
  'msEdgeUpdateLaunchServicesPreferredVersion,msForceBrowserSignIn',
]
/** To turn off one more feature, append a comma and its name. */
export const DISABLE_FEATURES = `--disable-features=${DISABLED_FEATURES.join()}`

const FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  DISABLE_FEATURES,
]

export function launchChromium(...more: readonly string[]): Promise<Browser> {
  return chromium.launch({ executablePath: chromiumPath(), args: [...FLAGS, ...more] })
}
