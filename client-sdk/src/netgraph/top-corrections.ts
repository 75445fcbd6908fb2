/** The net graph's line with the fields that are corrected most. Only clients in development count them. */
import type { Room } from '../api/room.ts'

/** Adds the line below the `charts` at the first correction. */
export function showTopCorrections(charts: Element, room: Partial<Room<never>>): void {
  const counts = room.debug?.corrections ?? []
  if (counts.length === 0) return
  if (!charts.nextElementSibling?.matches('p')) charts.after(document.createElement('p'))
  // Players feel the corrections of their own entities most.
  const top = [...counts].sort((a, b) => b.own - a.own).slice(0, 3)
  const text = `Corrected: ${top.map(({ field, count, own }) => `${field} ${count} (${own} own)`).join(', ')}`
  const line = charts.nextElementSibling
  if (line !== null && line.textContent !== text) line.textContent = text
}
