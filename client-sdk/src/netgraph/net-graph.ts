/** The net graph: an overlay for development. It is an entry of its own, so that only pages that use it load it. */

import { checkKeyCode, checkOptions, FULL_TEXTS, IN_DEVELOPMENT } from '@tickmesh/shared/internal'
import type { Room } from '../api/room.ts'
import type { RoomStats } from '../api/stats.ts'
import { addStyle } from '../browser/add-style.ts'
import { checkClockDrift } from '../diagnostics/check-clock-drift.ts'
import { FrameRateMonitor } from './frame-rate-monitor.ts'
import { GraphCanvas } from './graph-canvas.ts'
import type { BadNetwork } from './network-conditioner.ts'
import { NetworkSliders } from './network-sliders.ts'
import { StatsHistory } from './stats-history.ts'
import { styleSheet } from './style.ts'
import { showTopCorrections } from './top-corrections.ts'

/** The part of a room that the graph reads. */
export interface GraphedRoom {
  readonly stats: RoomStats
  readonly open: boolean
}

export interface NetGraphOptions {
  /**
   * Element that the graph is added to; the page's body by default. The graph is at the top left of the window; the CSS
   * variable `--net-graph-inset` moves it.
   */
  readonly parent?: HTMLElement
  /** Key that shows and hides the graph, as a `KeyboardEvent.code`; `'F3'` by default, `''` for none. */
  readonly key?: string
  /** Whether the graph is visible at first; true by default. */
  readonly open?: boolean
  /** Adds sliders that make this network worse. */
  readonly network?: BadNetwork
}

export interface NetGraph {
  /** The graph's DOM element. */
  readonly element: HTMLElement
  readonly shown: boolean
  show(): void
  hide(): void
  toggle(): void
  /** Removes the graph from the page and stops recording. */
  remove(): void
}

/** The graph takes at most this share of the window's height. */
const MAX_OF_HEIGHT = 0.86
/** Height of the paddings and margins around the canvas. */
const AROUND_PX = 28

/**
 * Adds a net graph to the page. It keeps recording while it is hidden, so you can open it after a problem and see the
 * last 20 seconds.
 *
 *     const network = badNetwork()
 *     const room = await join(game, url, { wrapLink: network.wrapLink })
 *     netGraph(room, { network })
 */
export function netGraph(room: GraphedRoom, options: NetGraphOptions = {}): NetGraph {
  checkOptions('netGraph', options)
  checkClockDrift(room)
  return new NetGraphOverlay(room, options)
}

class NetGraphOverlay implements NetGraph {
  readonly element = document.createElement('div')
  private readonly room: GraphedRoom
  private readonly history = new StatsHistory()
  private readonly frameRate = new FrameRateMonitor()
  private readonly warning = document.createElement('div')
  private readonly canvas: GraphCanvas
  private readonly sliders: NetworkSliders | undefined
  private readonly key: string
  private frame = 0

  constructor(room: GraphedRoom, options: NetGraphOptions) {
    this.room = room
    this.key = options.key ?? 'F3'
    if (IN_DEVELOPMENT && this.key) checkKeyCode('key of the net graph', this.key)
    this.canvas = new GraphCanvas(this.history, this.key)
    this.sliders = options.network === undefined ? undefined : new NetworkSliders(options.network)
    const shadow = this.element.attachShadow({ mode: 'open' })
    addStyle(shadow, styleSheet)
    this.warning.className = 'warning'
    shadow.append(this.warning, this.canvas.element)
    if (this.sliders !== undefined) shadow.append(this.sliders.root)
    this.element.className = 'tickmesh-net-graph'
    this.element.hidden = options.open === false
    const parent = options.parent ?? document.body
    parent.append(this.element)
    addEventListener('keydown', this.onKey)
    addEventListener('resize', this.onResize)
    document.addEventListener('visibilitychange', this.onVisibilityChange)
    this.onResize()
    this.frame = requestAnimationFrame(this.onFrame)
  }

  get shown(): boolean {
    return !this.element.hidden
  }

  show(): void {
    this.element.hidden = false
    this.onResize()
  }

  hide(): void {
    this.element.hidden = true
  }

  toggle(): void {
    if (this.shown) this.hide()
    else this.show()
  }

  remove(): void {
    cancelAnimationFrame(this.frame)
    removeEventListener('keydown', this.onKey)
    removeEventListener('resize', this.onResize)
    document.removeEventListener('visibilitychange', this.onVisibilityChange)
    this.element.remove()
  }

  private readonly onKey = (event: KeyboardEvent): void => {
    if (event.code !== this.key || event.ctrlKey || event.metaKey || event.altKey) return
    event.preventDefault()
    if (!event.repeat) this.toggle()
  }

  /** Measures the layout. That is slow, so it runs only when the window is resized or the graph is shown. */
  private readonly onResize = (): void => {
    if (!this.shown) return
    this.sliders?.show()
    const others = this.sliders?.root.offsetHeight ?? 0
    this.canvas.resize(
      this.canvas.element.clientWidth,
      innerHeight * MAX_OF_HEIGHT - others - AROUND_PX,
      devicePixelRatio,
    )
    this.canvas.draw(this.room.open)
  }

  private readonly onVisibilityChange = (): void => this.frameRate.reset()

  private readonly onFrame = (nowMs: number): void => {
    this.frame = requestAnimationFrame(this.onFrame)
    if (this.room.open && this.history.record(this.room.stats, nowMs) && this.shown) this.canvas.draw(true)
    else if (!this.room.open && this.shown && this.canvas.live) this.canvas.draw(false)
    if (FULL_TEXTS && this.shown) showTopCorrections(this.canvas.element, this.room)
    if (document.hidden || !this.room.open) this.frameRate.reset()
    if (this.frameRate.count(nowMs)) this.warning.textContent = this.warningText()
  }

  private warningText(): string {
    const { open, debug }: Partial<Room<never>> = this.room
    const driftPct = open && debug?.clockDriftPct
    if (!driftPct) return this.frameRate.warning(this.history)
    return `The server's clock runs ${Math.abs(driftPct)} % ${driftPct > 0 ? 'faster' : 'slower'} than this device's`
  }
}
