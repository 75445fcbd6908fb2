/** The starter `strike` with levels of an author's own. */
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { expect, it, onTestFailed, onTestFinished } from 'vitest'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { withDraco, withMeshopt } from '../gltf/compressed-files.ts'
import { glbOf, gltfWith } from '../gltf/small-files.ts'
import { SampleProject } from './sample-project.ts'

/** A ground of 2 km, with the starts at x = ±`apart` and z = ±`apart`. */
const ground = (apart = 20) =>
  gltfWith({
    scenes: [{ nodes: [0, 1, 2] }],
    nodes: [
      { mesh: 0, translation: [-1024, 0, -1024], scale: [2048, 1, 2048] },
      { name: 'start-blue', translation: [-apart, 0, -apart] },
      { name: 'start-red', translation: [apart, 0, apart] },
    ],
  })

function newStrike() {
  const source = new URL('../../../examples/starters/strike', import.meta.url)
  const project = new SampleProject(source, ['navcat', 'draco3d', 'meshoptimizer'])
  onTestFinished(() => project.remove())
  // A link would not do: Vite serves the files of Draco's decoder only from within the project.
  for (const part of ['three/package.json', 'three/build', 'three/examples/jsm']) {
    const installed = new URL(`../../../node_modules/${part}`, import.meta.url)
    cpSync(installed, join(project.folder, 'node_modules', part), { recursive: true })
  }
  const exportLevel = (file: ReturnType<typeof ground>) =>
    writeFileSync(join(project.folder, 'level/arena.glb'), glbOf(file))
  return { project, exportLevel }
}

async function newBrowser(): Promise<Browser> {
  const browser = skipWebGl(await launchChromium())
  onTestFinished(() => browser.close())
  return browser
}

/** The client joins only after it has loaded the level. Returns the decoders that it has fetched until then. */
async function decodersOf(browser: Browser, address: string): Promise<string[]> {
  const page = await browser.newPage({ viewport: { width: 320, height: 200 } })
  const fetched: string[] = []
  page.on('request', (request) => fetched.push(request.url()))
  const joined = page.waitForEvent('websocket', { predicate: (one) => /\/tickmesh/.test(one.url()), timeout: 60_000 })
  await page.goto(address)
  await joined
  await page.close()
  return ['draco', 'meshopt'].filter((name) => fetched.join().toLowerCase().includes(name))
}

it('bots find their way on a ground of 2 km within 256 MB, and the server names each limit', async () => {
  const { project, exportLevel } = newStrike()
  project.write({
    'way.js': `const { nextCorner } = await import('./src/ways.ts')
      const { marks } = await import('./src/arena.ts')
      const [from, to] = marks('start')
      console.log('a way:', nextCorner(from, to) !== undefined)`,
  })
  const start = async (apart: number) => {
    exportLevel(ground(apart))
    const program = project.runProgram(['--max-old-space-size=256', 'way.js'], {})
    await program.exited
    return program.text()
  }
  expect(await start(20)).toMatch(/^Parts of level\/arena.glb are more than 256 m from the origin.*\na way: true\n$/)
  expect(await start(250)).toMatch(/Bots walk in an area of 596 by 596 m.*\na way: true/)
  expect(await start(300)).toContain('"start-blue" in level/arena.glb is more than 256 m from the origin')
}, 120_000)

it('under dev, server and client take each export, and the client fetches only the decoder that it needs', async () => {
  const { project, exportLevel } = newStrike()
  const dev = project.run('dev', '--port', '0', '--host', '127.0.0.1')
  onTestFailed(() => void process.stderr.write(dev.text()))
  const [, address = ''] = await dev.prints(/(http:\S+)/)
  const browser = await newBrowser()
  expect(await decodersOf(browser, address)).toEqual([])
  for (const [name, compress] of Object.entries({ draco: withDraco, meshopt: withMeshopt })) {
    exportLevel(await compress(ground()))
    await dev.prints(/Parts of level[\s\S]*The game has changed/)
    expect(await decodersOf(browser, address)).toEqual([name])
  }
}, 180_000)

it('the built game plays a level with Draco compression', async () => {
  const { project, exportLevel } = newStrike()
  exportLevel(await withDraco(ground()))
  const build = project.run('build')
  expect(await build.exited, build.text()).toBe(0)
  project.variables.LOG_LEVEL = 'info'
  const server = project.run('start', '--port', '0', '--host', '127.0.0.1')
  const [address = ''] = await server.prints(/http:\/\/[\w.]+:\d+/)
  expect(await decodersOf(await newBrowser(), address)).toEqual(['draco'])
}, 120_000)
