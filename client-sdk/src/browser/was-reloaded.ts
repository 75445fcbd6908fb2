export function wasReloaded(): boolean {
  return performance.getEntriesByType?.('navigation').some((entry) => 'type' in entry && entry.type === 'reload')
}
