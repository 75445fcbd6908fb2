/**
 * Builds `pages`, which are names of HTML files in `root` without `.html`, into `folder`. This is a process of its own, so
 * that the memory of Vite is free afterwards.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'vite'
import { viteSettings } from './vite-settings.ts'

const [root = '', folder = '', ...pages] = process.argv.slice(2)
const built = await build({
  ...viteSettings(root),
  build: {
    outDir: folder,
    emptyOutDir: true,
    chunkSizeWarningLimit: 4000,
    rollupOptions: { input: pages.map((name) => join(root, `${name}.html`)), checks: { pluginTimings: false } },
  },
})
// `servePage` lets browsers keep these files. With the settings above, Vite hashes all names but those of the pages.
const names = 'output' in built ? built.output.map(({ fileName }) => fileName) : []
const hashed = names.filter((name) => !name.endsWith('.html'))
writeFileSync(join(folder, '.tickmesh.json'), JSON.stringify({ base: './', hashed }))
