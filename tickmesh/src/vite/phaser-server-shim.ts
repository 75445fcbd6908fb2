/**
 * Gives the server the parts of Phaser that only compute. All of Phaser needs `window` to load, and Phaser 4 lets no
 * author import a part.
 */
import { createRequire } from 'node:module'
import { dirname, join, posix } from 'node:path'

const PARTS = ['Math', 'Geom', 'Curves']
/** With this query, the importer's own path stands for its Phaser. */
const QUERY = '?tickmesh-phaser'

export function withPhaserMath(code: string, id: string): string {
  return code.replace(/^((?:import|export)\b[^'"]*\bfrom\s*)['"]phaser['"]/gm, (_all, head) => {
    return head + JSON.stringify(`./${posix.basename(id)}${QUERY}`)
  })
}

/** The parts are CommonJS, which Vite can `import` only in a build. */
export function loadPhaserMath(id: string, by: 'import' | 'require'): string | undefined {
  if (!id.endsWith(QUERY)) return undefined
  const phaser = dirname(createRequire(id.slice(0, -QUERY.length)).resolve('phaser/package.json'))
  const lines = PARTS.map((name) => {
    const file = JSON.stringify(join(phaser, 'src', name.toLowerCase(), 'index.js'))
    return by === 'import' ? `import ${name} from ${file}` : `const ${name} = createRequire(${file})(${file})`
  })
  if (by === 'require') lines.unshift("import { createRequire } from 'node:module'")
  return [...lines, `export { ${PARTS} }`, `export default { ${PARTS} }`].join('\n')
}
