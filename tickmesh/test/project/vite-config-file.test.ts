import { join } from 'node:path'
import { afterEach, expect, it, vi } from 'vitest'
import { configBesideScript, findViteConfig, takeConfigFlag } from '../../src/project/vite-config-file.ts'
import { projectWith } from '../cli/project-files.ts'

const folderWith = (scripts: object, ...files: string[]) =>
  projectWith({ 'package.json': JSON.stringify({ scripts }), ...Object.fromEntries(files.map((name) => [name, ''])) })
    .folder

afterEach(() => {
  takeConfigFlag([])
  vi.restoreAllMocks()
})

it("the flag comes before the script's config, and that before the default", () => {
  const folder = folderWith(
    { build: 'node log.js -c x & tickmesh build --config="a b.mjs"' },
    'a b.mjs',
    'vite.config.ts',
  )
  const [declared, usual] = [join(folder, 'a b.mjs'), join(folder, 'vite.config.ts')]
  expect([findViteConfig(folder, 'build'), findViteConfig(folder, 'dev')]).toEqual([declared, usual])
  expect(takeConfigFlag(['fly', '--config', declared, '--force', '-c', usual])).toEqual(['fly', '--force'])
  expect(findViteConfig(folder, 'build')).toBe(usual)
  expect(configBesideScript(folder)).toContain('vite.config.ts')
  takeConfigFlag(['--config', declared])
  expect(configBesideScript(folder)).toBeUndefined()
})

it('a missing config is an error', () => {
  for (const flag of ['--config', '--config=']) expect(() => takeConfigFlag([flag])).toThrow('needs a file')
  for (const file of ['.', 'absent.mjs']) expect(() => takeConfigFlag(['--config', file])).toThrow('not a file')
  expect(() => findViteConfig(folderWith({ dev: 'tickmesh dev -c gone.js' }), 'dev')).toThrow('The script "dev"')
})

it.each([
  ['vite/config.prod.mjs', {}],
  ['vite.config.prod.ts', {}],
  ['config/vite.config.js', {}],
  ['tools/web.mjs', { release: 'tsc && vite build -c ./tools/web.mjs' }],
])('the unused %s gets one warning, and is not chosen', (file, scripts) => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  const folder = folderWith(scripts, file)
  for (const script of ['build', 'dev'] as const) expect(findViteConfig(folder, script)).toBeUndefined()
  expect(warn.mock.calls).toEqual([[expect.stringContaining(`the project has ${file}. Pass --config`)]])
})

it('beside a default config, only the matching script causes a warning', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  const folder = folderWith({ build: 'vite build -c vite.web.config.js' }, 'vite.config.js', 'vite.web.config.js')
  findViteConfig(folder, 'dev')
  expect(warn).not.toHaveBeenCalled()
  findViteConfig(folder, 'build')
  expect(warn).toHaveBeenCalledOnce()
})
