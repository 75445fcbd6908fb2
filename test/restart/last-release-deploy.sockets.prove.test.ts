/** Real processes deploy the last release, this code, and the last release again, while a match and a persistent world run. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { describe, expect, it, onTestFinished } from 'vitest'
import { freePort, freePortsInARow } from '../../scripts/rigs/free-ports.ts'
import { hasLastRelease } from '../cluster/last-release/release-sources.ts'
import { asGuest, startBuilt } from '../stored/mine-server.ts'
import { startPostgres } from '../stores/postgres-process.ts'
import { LAST, roots, THIS, useLastRelease } from './last-release-rig.ts'

const [GAME, PLAYER] = ['test/restart/camp-game.ts', 'test/restart/camp-player.ts']
const SIGNALS = ['SIGTERM', 'SIGKILL']
/** "town" is the persistent world. */
const ROOMS = ['town', 'duel']

async function campRig(namesEdition, flags = []) {
  const folder = mkdtempSync(`${tmpdir()}/tickmesh-camp-`)
  const [port, servers, children] = [await freePort(), [], []]
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') process.stderr.write(servers.map((server) => server.output()).join('\n'))
    for (const child of children) child.kill('SIGKILL')
    await Promise.all(servers.map((server) => server.stop('SIGKILL')))
    rmSync(folder, { recursive: true })
  })
  async function deploy(release) {
    const source = `import { campGame } from '${roots[release]}/${GAME}'
      export const { game, rules, options } = campGame(${namesEdition})`
    mkdirSync(`${folder}/dist/server`, { recursive: true })
    writeFileSync(`${folder}/dist/server/code-hash.txt`, release.replaceAll(' ', '-'))
    const server = startBuilt(folder, source, [`--port=${port}`, '--log-level=info', ...flags], roots[release])
    servers.push(server)
    await server.url()
    return server
  }
  function player(release, room) {
    const options = { ...asGuest(room), room }
    const given = JSON.stringify({ url: `ws://127.0.0.1:${port}/tickmesh`, namesEdition, options })
    const execArgv = ['--conditions=source', '--import', `${roots[release]}/scripts/load-sources.mjs`]
    const child = fork(`${roots[release]}/${PLAYER}`, [given], { execArgv, env: { NODE_ENV: 'production' } })
    children.push(child)
    const exited = once(child, 'exit')
    async function dig(times) {
      child.send(times)
      const [seen] = await Promise.race([once(child, 'message'), exited])
      if (child.exitCode !== null) throw new Error(`The player of "${room}" has failed.`)
      return seen
    }
    return { dig, close: () => child.kill('SIGKILL') }
  }
  /** Opens one page for each room. `dig` resolves with what they see afterwards. */
  function openPages(release) {
    const players = ROOMS.map((room) => player(release, room))
    const dig = (times) => Promise.all(players.map((one) => one.dig(times)))
    return { dig, look: () => dig(0), close: () => players.map(({ close }) => close()) }
  }
  return { deploy, openPages }
}

/** All gold comes from the room's holes. */
function expectWhole(rooms, holes) {
  expect(rooms).toEqual(rooms.map(({ depth }) => ({ holes, depth, gold: depth })))
}

/** The last release plays a game without an edition until `signal`. Then this code takes over, and the pages reload. */
async function upgraded(signal, flags) {
  const rig = await campRig(false, flags)
  const old = await rig.deploy(LAST)
  const oldPages = rig.openPages(LAST)
  const before = await oldPages.dig(3)
  expectWhole(before, 3)
  await old.stop(signal)
  oldPages.close()
  const server = await rig.deploy(THIS)
  const pages = rig.openPages(THIS)
  expect(await pages.look()).toEqual(before)
  expect(server.output()).not.toMatch(/not-resumed|not-restored|not-saved|replay-differs/)
  return { ...rig, server, pages }
}

describe.skipIf(!hasLastRelease)('a deploy in mid-match', { timeout: 240_000 }, () => {
  useLastRelease(GAME, PLAYER)

  it.each(SIGNALS)('and its rollback keep the matches and pages of a game of edition 5, after %s', async (signal) => {
    const { deploy, openPages } = await campRig(true)
    let server = await deploy(LAST)
    const pages = openPages(LAST)
    let seen = await pages.dig(3)
    for (const release of [THIS, LAST]) {
      await server.stop(signal)
      server = await deploy(release)
      expect(await pages.look()).toEqual(seen)
      seen = await pages.dig(3)
    }
    expectWhole(seen, 9)
  })

  it.each(SIGNALS)('and its rollback keep all of a persistent game without an edition, after %s', async (signal) => {
    const { deploy, openPages, server, pages } = await upgraded(signal)
    const [town, duel] = await pages.dig(3)
    expectWhole([town, duel], 6)
    await server.stop(signal)
    pages.close()
    const old = await deploy(LAST)
    // The last release converts the match, because the rules have `lasting`, and the journal has each tick's result.
    expect(await openPages(LAST).look()).toEqual([town, duel])
    expect(old.output()).not.toContain('the new version of the game cannot continue it')
  })

  it.each([
    ['--shards', ['--shards=2']],
    ['--data-dir', ['--cluster=camp', '--name=a', '--cluster-port=0', '--data-dir=data/a']],
    ['--journal-dir', ['--cluster=camp', '--name=a', '--cluster-port=0', '--data-dir=data/a', '--journal-dir=kept']],
    [
      '--shards, --authority and --data-dir',
      ['--shards=2', '--authority=URL', '--cluster-port=PORT', '--data-dir=data/a'],
    ],
  ])('finds the journals of a game without an edition, with %s', async (_, flags) => {
    const postgres = await startPostgres([])
    onTestFinished(() => postgres.end())
    const url = `postgres://admin@127.0.0.1:${postgres.port}/postgres?sslmode=disable`
    const port = await freePortsInARow(2)
    const given = flags.map((flag) => flag.replace('URL', url).replace('PORT', `${port}`))
    const { server } = await upgraded('SIGTERM', [`--database=${url}`, ...given])
    await server.stop('SIGTERM')
  })
})
