/**
 * Runs the commands that the README shows for a clone. A command without a row in `CHECKS` must end by itself, without
 * an error. The new game's test runs those for a new game.
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, expect, it } from 'vitest'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { ownCheckout } from '../../../scripts/rigs/own-checkout.ts'
import { readmeCommands, withArguments } from '../../../scripts/rigs/readme-commands.ts'
import { run, Servers } from './commands.ts'

const clone = ownCheckout()
const servers = new Servers()
/** The one file of tests that these runs need, to show that they start. */
const QUICK_FILE = 'scripts/test/readme-commands'

async function runsTests(command: string): Promise<void> {
  const printed = await run(clone, withArguments(command, QUICK_FILE))
  expect(printed).toMatch(/tests: [1-9]\d* passed, 0 failed/)
}

const CHECKS: Readonly<Record<string, (command: string) => Promise<void>>> = {
  async 'npm start'(command) {
    const port = await freePort()
    const url = await servers.serve(clone, port, withArguments(command, '--port', String(port)))
    expect(await (await fetch(url)).text()).toContain('<script')
  },
  'npm test': runsTests,
  'npm run prove': runsTests,
  async 'npm run docs'(command) {
    await run(clone, withArguments(command))
    const page = await readFile(join(clone, 'docs/.vitepress/dist/guide/index.html'), 'utf8')
    expect(page).toContain('stage.html')
  },
}

afterEach(() => servers.stop())

it.for(readmeCommands().inClone)('%s works in a clone', async (command) => {
  await (CHECKS[command]?.(command) ?? run(clone, withArguments(command)))
})
