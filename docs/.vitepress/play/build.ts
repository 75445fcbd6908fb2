/** Builds the pages in which the guide's projects play. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'vite'
import type { Project } from '../projects.ts'

const here = fileURLToPath(new URL('.', import.meta.url))

/** `folder` has the written projects. Each gets the pages `stage.html` and `player.html` in `outDir`. */
export async function buildStages(folder: string, projects: readonly Project[], outDir: string): Promise<void> {
  const input: string[] = []
  for (const { name, players, files } of projects) {
    if (players === 0) continue
    const stage = join(folder, name, 'stage.html')
    const player = join(folder, name, 'player.html')
    writeFileSync(stage, stageHtml(files.has('src/server.ts') ? 'server' : 'game', players))
    writeFileSync(player, (files.get('index.html') ?? '').replace('/src/', './src/'))
    input.push(stage, player)
  }
  await build({
    configFile: false,
    root: folder,
    base: './',
    logLevel: 'warn',
    resolve: {
      conditions: ['source', 'module', 'browser', 'development|production'],
      alias: [{ find: /^tickmesh\/(client|phaser)$/, replacement: join(here, '$1.ts') }],
    },
    build: { outDir, emptyOutDir: true, target: 'es2022', rollupOptions: { input } },
  })
}

function stageHtml(code: 'game' | 'server', players: number): string {
  return `<!doctype html>
<html lang="en">
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width">
  <title>Play</title>
  <link rel="icon" href="data:,">
  <link rel="stylesheet" href="${join(here, 'stage.css')}">
  <body>
    <script type="module">
      import * as code from './src/${code}.ts'
      import { openStage } from '${join(here, 'stage.ts')}'
      openStage(code, ${players})
    </script>
  </body>
</html>
`
}
