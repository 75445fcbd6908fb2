/**
 * Joins the metrics of several processes into one text for Prometheus. Each series gets the label `shard`. Shards
 * send text, which `@prometheus-io/client` cannot read.
 */
export function mergedMetrics(texts: Iterable<readonly [shard: string, text: string]>): string {
  /** Prometheus wants the series of a metric together, behind one HELP and one TYPE. */
  const metrics = new Map<string, { readonly comments: Map<string, string>; readonly series: string[] }>()
  for (const [shard, text] of texts) {
    let name = ''
    for (const line of text.split('\n').filter((each) => each !== '')) {
      const [, comment, about] = /^# (HELP|TYPE) (\S+)/.exec(line) ?? []
      name = about ?? name
      const metric = metrics.getOrInsert(name, { comments: new Map<string, string>(), series: [] })
      if (comment !== undefined) metric.comments.set(comment, line)
      else metric.series.push(line.replace(/[{ ]/, (first) => `{shard="${shard}"${first === '{' ? ',' : '} '}`))
    }
  }
  return `${[...metrics.values()].flatMap(({ comments, series }) => [...comments.values(), ...series]).join('\n')}\n`
}
