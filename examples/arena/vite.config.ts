import type { UserConfig } from 'vite'

export default {
  // So the page works under any path of a proxy.
  base: './',
  environments: {
    client: { build: { rollupOptions: { input: ['index.html', 'replay.html'], checks: { pluginTimings: false } } } },
    // An image has only the package `tickmesh`, and not the workspaces.
    game: { build: { rollupOptions: { output: { paths: { '@tickmesh/shared': 'tickmesh' } } } } },
  },
} satisfies UserConfig
