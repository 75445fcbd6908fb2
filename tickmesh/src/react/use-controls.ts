import { useEffect, useReducer, useRef, useState } from 'react'
import { type Controls, type ControlsOptions, controls } from '../controls/index.ts'

/**
 * Reads keyboard, mouse, touch and gamepad input while the component is mounted: see `controls`. Returns undefined
 * before mounting, and while `isOn` is false, for example between rounds. With `look`, the component re-renders when
 * `look.locked` or `look.needsClick` changes. Create the look once: `const [look] = useState(mouseLook)`.
 *
 *     const hands = useControls({ buttons: { dash: { keys: ['Space'] } } })
 *     const { room } = useRoom(game, '/tickmesh', { sample: () => ({ move: hands?.move ?? { x: 0, y: 0 } }) })
 *     useEffect(() => hands?.onPress('dash', () => room?.press('dash')), [hands, room])
 */
export function useControls<const Name extends string = never>(
  options: ControlsOptions<Name> = {},
  isOn = true,
): Controls<Name> | undefined {
  const first = useRef(options)
  const [now, setNow] = useState<Controls<Name>>()
  const [, renderAgain] = useReducer((renders: number) => renders + 1, 0)
  useEffect(() => first.current.look?.onChange(renderAgain), [])
  useEffect(() => {
    if (!isOn) return
    const opened = controls(first.current)
    setNow(opened)
    return () => {
      opened.close()
      setNow(undefined)
    }
  }, [isOn])
  return now
}
