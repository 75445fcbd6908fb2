import { existsSync, globSync } from 'node:fs'
import { join as joinPath } from 'node:path'
import { expect, it } from 'vitest'
import { isRunning } from '../../src/processes/is-process-running.ts'
import { ask, expectOnlyTheGame, install, projectToShare, scriptOf, share } from './fake-tunnel.ts'

it('start shares only the game, also with shards, and the tunnel ends even if the server is killed', {
  timeout: 120_000,
}, async () => {
  const project = projectToShare()
  install(project, 'ngrok')
  // The build refuses source maps that contain the rules.
  const config = { build: { sourcemap: true, rolldownOptions: { output: { sourcemapExcludeSources: true } } } }
  project.write({ 'vite.config.mjs': `export default ${JSON.stringify(config)}` })
  const build = project.run('build')
  expect(await build.exited, build.text()).toBe(0)
  expect(globSync('dist/page/**/*.js.map', { cwd: project.folder })).not.toEqual([])
  for (const flags of [[], ['--shards', '2']]) {
    const { command, origin, id } = await share(project, 'start', ...flags)
    await expectOnlyTheGame(project, origin)
    command.process.kill('SIGKILL')
    await expect.poll(() => isRunning(id), { timeout: 20_000 }).toBe(false)
  }
})

it('says what to install if there is no tunnel program', async () => {
  const project = projectToShare()
  const dev = project.run('dev', '--share')
  expect(await dev.exited).toBe(1)
  expect(dev.text()).toContain('winget install Cloudflare.cloudflared')
})

it('dev shares a built page and nothing else, follows edits, and goes on if the tunnel dies', {
  timeout: 120_000,
}, async () => {
  const project = projectToShare()
  install(project, 'cloudflared')
  const { command, origin, id } = await share(project, 'dev')
  await expectOnlyTheGame(project, origin)
  expect(existsSync(joinPath(project.folder, 'dist'))).toBe(false)
  project.change('src/page.ts', 'document.title =', "document.title = 'edited' +")
  await expect
    .poll(async () => (await ask(origin, await scriptOf(origin))).body, { timeout: 60_000 })
    .toContain('edited')
  process.kill(id, 'SIGKILL')
  await command.prints(/cloudflared has ended \(SIGKILL\), so the game has no link[\s\S]*Registered tunnel/)
  command.process.kill('SIGINT')
  expect(await command.exited).toBe(0)
})
