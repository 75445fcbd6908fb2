/**
 * Rewrites the package's declarations so that they compile with TypeScript 5.0, and with `moduleResolution: node`.
 * Newer versions get the same types as before.
 */
import { posix } from 'node:path'

/**
 * TypeScript has `NoInfer` from 5.4 on. Only a `package.json` can choose a file by version, and only CommonJS can import a
 * folder in every resolution mode. The paths start at `lib`.
 */
export const NO_INFER_FILES = {
  'no-infer/index.d.cts': "export type { NoInfer } from './versions';\n",
  'no-infer/versions/package.json': `${JSON.stringify({ types: 'built-in.d.ts', typesVersions: { '<5.4': { '*': ['emulated.d.ts'] } } })}\n`,
  'no-infer/versions/built-in.d.ts': 'type BuiltIn<T> = NoInfer<T>;\nexport type { BuiltIn as NoInfer };\n',
  'no-infer/versions/emulated.d.ts': 'export type NoInfer<T> = [T][T extends unknown ? 0 : never];\n',
}

/**
 * @param {string} path of the `.d.ts` file from `lib`, with `/` between folders
 * @param {string} text
 * @param {Record<string, { default: string }>} imports the field of the package's manifest
 */
export function portableDeclarations(path, text, imports) {
  /** @param {string} target from `lib` */
  const specifierOf = (target) => posix.relative(posix.dirname(path), target).replace(/^(?!\.)/, './')
  return (
    text
      // Typed arrays have a type parameter only from 5.7 on. There, `slice` returns an array over an `ArrayBuffer`.
      .replaceAll(/\b(\w+\d+(?:Clamped)?Array|DataView)<ArrayBufferLike>/g, '$1')
      .replaceAll(/\b(\w+\d+(?:Clamped)?Array)<ArrayBuffer>/g, "ReturnType<$1['slice']>")
      .replaceAll(/\bNoInfer</g, `import('${specifierOf('no-infer/index.cjs')}').NoInfer<`)
      // `moduleResolution: node` ignores the manifest's `imports`.
      .replaceAll(/(?<=(?:from |import\()['"])#[\w-]+/g, (name) => {
        const target = imports[name]?.default
        if (target === undefined) throw new Error(`${path} imports "${name}", which package.json does not list.`)
        return specifierOf(posix.relative('lib', target))
      })
  )
}
