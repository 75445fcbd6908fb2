/** Installs the programs that the chosen tests need, and no others. */
import { ensureChromium } from '../install/chromium.mjs'
import { ensureOtherBrowsers } from '../install/other-browsers.mjs'
import { ensureServers, SERVER_PROGRAMS } from '../install/servers.mjs'
import { ensureWine } from '../install/wine.mjs'
import type { Sources, TestFile } from '../rigs/test-files.ts'
import { Reach } from './reach.ts'

/** Each of these is needed by the tests that reach a use of one of these functions. */
const INSTALLERS = [
  { name: 'Chromium', use: /\b(launchChromium|chromiumPath)\b/, install: ensureChromium },
  { name: 'Firefox and WebKit', use: /\binOtherBrowsers\b/, install: ensureOtherBrowsers },
  { name: 'Wine', use: /\bwhyNoWine\b/, install: ensureWine },
]

/** A test needs a server if it reaches a use of `findServer`, and the server's name as a string. */
export function programsFor(files: readonly TestFile[], sources: Sources): string[] {
  const reach = new Reach(sources)
  function reaching(pattern: RegExp, tests = files): TestFile[] {
    // The scripts define these functions, and list all names.
    const found = reach.filesReaching((path, code) => !path.startsWith('scripts/') && pattern.test(code))
    return tests.filter(({ path }) => found.has(path))
  }
  const withServers = reaching(/\bfindServer\b/)
  return [
    ...INSTALLERS.filter(({ use }) => reaching(use).length > 0).map(({ name }) => name),
    ...SERVER_PROGRAMS.filter((name) => reaching(new RegExp(`'${name}'`), withServers).length > 0),
  ]
}

export function installProgramsFor(files: readonly TestFile[], sources: Sources): void {
  const needed = programsFor(files, sources)
  for (const { name, install } of INSTALLERS) if (needed.includes(name)) install()
  ensureServers(SERVER_PROGRAMS.filter((name) => needed.includes(name)))
  // With this, `findServer` fails a test whose need was overlooked. Otherwise the test would skip itself.
  process.env.PLANNED_PROGRAMS = needed.join()
}
