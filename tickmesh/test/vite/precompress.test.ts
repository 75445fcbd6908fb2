import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib'
import { build } from 'vite'
import { expect, it, onTestFinished, vi } from 'vitest'
import { precompress } from '../../src/vite/precompress.ts'

function project(quality: string) {
  const root = mkdtempSync(join(tmpdir(), 'precompress-'))
  vi.stubEnv('BROTLI_QUALITY', quality)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(root, { recursive: true })
  })
  writeFileSync(join(root, 'index.html'), '<script type="module" src="/page.js"></script>')
  const buildWith = (word: string) => {
    writeFileSync(join(root, 'page.js'), `alert('${word.repeat(10_000)}')`)
    return build({ root, cacheDir: 'cache', configFile: false, logLevel: 'silent', plugins: [precompress] })
  }
  const onlyFileIn = (folder: string) => {
    const names = readdirSync(join(root, folder))
    expect(names).toHaveLength(1)
    return join(root, folder, `${names[0]}`)
  }
  return { root, buildWith, onlyFileIn }
}

it('a build reuses the Brotli copy of an unchanged file, unless that copy is damaged', async () => {
  const { buildWith, onlyFileIn } = project('1')
  const read = (folder: string) => readFileSync(onlyFileIn(folder))
  await buildWith('old')
  await buildWith('new')
  const better = brotliCompressSync(read('dist/assets'))
  expect(read('dist/.brotli')).not.toEqual(better)
  writeFileSync(onlyFileIn('cache/tickmesh-brotli-1'), better)
  await buildWith('new')
  expect(read('dist/.brotli')).toEqual(better)
  writeFileSync(onlyFileIn('cache/tickmesh-brotli-1'), better.subarray(0, 9))
  await buildWith('new')
  expect(brotliDecompressSync(read('dist/.brotli'))).toEqual(read('dist/assets'))
})

it('BROTLI_QUALITY=0 turns Brotli off, and a value that is no quality fails the build', async () => {
  const { root, buildWith } = project('0')
  await buildWith('off')
  expect(existsSync(join(root, 'dist/.brotli'))).toBe(false)
  await expect(project('12').buildWith('off')).rejects.toThrow('BROTLI_QUALITY is "12"')
})
