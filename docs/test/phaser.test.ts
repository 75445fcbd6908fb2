/** `phaser.browser.prove.test.ts` shows that this wiring draws each frame at once. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { docsFiles } from '../.vitepress/files.ts'

const root = new URL('../../', import.meta.url)
const read = (path: string) => readFileSync(new URL(path, root), 'utf8')
const sourcesOf = (folder: string) =>
  readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file))
    .map((file) => read(`${folder}/${file}`))
    .join('\n')

const starters = readdirSync(new URL('examples/starters', root))
  .map((name) => `examples/starters/${name}/src`)
  .filter((folder) => existsSync(new URL(folder, root)))
const pages = [...docsFiles(/\.md$/).map((file) => `docs/${file}`), 'client-sdk/src/room/entity-objects.ts']
const withPhaser = [
  ...pages.map((path) => ({ path, text: read(path) })),
  ...[...starters, 'examples/arena/src/page'].map((path) => ({ path, text: sourcesOf(path) })),
].filter(({ text }) => /from 'phaser'|scene\.add\.image/.test(text))

test('all docs and games that start Phaser choose the canvas without a GPU, and use no colours that need WebGL', () => {
  const texts = withPhaser.filter(({ text }) => text.includes('new Phaser.Game('))
  expect(texts.length).toBeGreaterThanOrEqual(5)
  for (const { path, text } of texts) {
    expect(/hasFastWebGl\(\).*\? Phaser\.AUTO : Phaser\.CANVAS/s.test(text), path).toBe(true)
    expect(text.match(/\.set\w*Tint\w*\(|\btint:|GradientStyle\(/g), path).toBeNull()
  }
})

test('all docs and games that draw frames with Phaser use playInScene, and leave its loop alone', () => {
  const texts = withPhaser.filter(({ text }) => text.includes('.onFrame('))
  expect(texts.length).toBeGreaterThanOrEqual(5)
  const isWired = (text: string) => text.includes('playInScene(') && !/loop\.(sleep|step|wake)/.test(text)
  // The guide to maps draws its frames on a canvas, and only its tiles with Phaser.
  expect(texts.filter(({ text }) => !isWired(text)).map(({ path }) => path)).toEqual(['docs/guide/maps.md'])
})
