/** The columns of "What survives what", with no setting that the manual's commands and the shipped files lack. */

export const SET_UPS = ['one process', '`--shards` on one machine', 'a cluster']
export const [ONE_PROCESS, SHARDS, CLUSTER] = SET_UPS

/** These only say where a server, its database or its volume is. */
export const ADDRESS_SETTINGS = [
  ...['host', 'port', 'cluster-host', 'cluster-port', 'advertise', 'public-url', 'zone'],
  ...['trusted-proxies', 'metrics-token', 'database', 'matches-dir'],
]

/** The flags of each process. `seeds` are the cluster's addresses. The game's folder `data` stands for all volumes. */
export function documentedFlags(setUp, seeds) {
  if (setUp === ONE_PROCESS) return [[]]
  // This is the least that `auto` starts.
  if (setUp === SHARDS) return [['--shards=2']]
  return ['a', 'b', 'c'].map((name, at) => [
    ...['--cluster=mine', `--name=${name}`, '--found=a,b,c', `--join=${seeds}`, '--key-file=cluster.key'],
    // On three machines, the host names are the zones.
    ...[`--data-dir=data/${name}`, `--cluster-port=${seeds[at].split(':')[1]}`, `--zone=machine-${name}`],
  ])
}
