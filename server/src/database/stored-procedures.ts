/**
 * Turns a transaction into a stored procedure of PostgreSQL. It starts when all parameters have arrived, and commits before
 * it answers. So a server that freezes or is cut off, at any byte, holds no lock.
 */
import { createHash } from 'node:crypto'
import { DISABLED_PLANS, withFixedPlan } from './fixed-plans.ts'
import { PARAMETER, type Statements, type Value } from './transaction.ts'

export interface Procedure {
  readonly name: string
  readonly create: string
  /** In the order of the call. */
  readonly inputs: readonly string[]
}

const TYPES = { text: 'text', number: 'double precision', list: 'jsonb' }

export function procedureOf(operation: string, { parameters, isDurable, steps }: Statements): Procedure {
  const inputs = ['_drawn text', ...Object.entries(parameters).map(([name, kind]) => `_${name} ${TYPES[kind]}`)]
  // The best order of a join with a list changes as the table grows, so such plans are not kept.
  const plan = Object.values(parameters).includes('list') ? 'custom' : 'generic'
  // The first COMMIT begins a transaction whose level can be set. At stricter levels, the loser of a race gets an error.
  // With `row_security = off`, a query fails if row security would hide rows. Otherwise it would just find none.
  const definition = `(${inputs.join(', ')}, INOUT answer jsonb) LANGUAGE plpgsql AS $body$
    DECLARE
      _now double precision = extract(epoch FROM clock_timestamp()) * 1000;
      returned jsonb;
    BEGIN
      COMMIT;
      SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
      SET LOCAL synchronous_commit = ${isDurable ? 'on' : 'off'};
      SET LOCAL row_security = off;
      SET LOCAL lock_timeout = 2500;
      SET LOCAL extra_float_digits = 3;
      SET LOCAL plan_cache_mode = force_${plan}_plan;
      ${DISABLED_PLANS.map((setting) => `SET LOCAL ${setting} = off;`).join(' ')}
      <<steps>> BEGIN
        ${steps.map(stepText).join('\n').replace(PARAMETER, '_$1')}
      END;
      COMMIT;
    END $body$`
  return named(operation, ['drawn', ...Object.keys(parameters)], definition)
}

/**
 * A procedure that calls others in turn. `_calls` has an array for each call: the procedure's name, and its inputs as
 * strings. The answer has their answers. Each call commits by itself, so after an error the earlier ones have happened.
 */
export function batchOf(operations: readonly (readonly [string, Statements])[]): Procedure {
  const cases = operations.map(([operation, statements]) => {
    const { name } = procedureOf(operation, statements)
    const types = ['text', ...Object.values(statements.parameters).map((kind) => TYPES[kind])]
    const inputs = types.map((type, at) => `CAST(one ->> ${at + 1} AS ${type})`)
    return `WHEN '${name}' THEN CALL ${name}(${inputs.join(', ')}, returned);`
  })
  return named(
    'batch',
    ['calls'],
    `(_calls jsonb, INOUT answer jsonb) LANGUAGE plpgsql AS $body$
    DECLARE
      one jsonb;
      returned jsonb;
    BEGIN
      FOR place IN 1 .. jsonb_array_length(_calls) LOOP
        one = _calls -> (place - 1);
        returned = '{}';
        CASE one ->> 0 ${cases.join('\n')} END CASE;
        answer = answer || returned;
      END LOOP;
    END $body$`,
  )
}

function named(operation: string, inputs: readonly string[], definition: string): Procedure {
  // With this name, the set-up sees whether a procedure is up to date, and never replaces one that is in use.
  const name = `tickmesh_${operation.toLowerCase()}_${createHash('sha256').update(definition).digest('hex').slice(0, 8)}`
  return { name, inputs, create: `CREATE PROCEDURE ${name}${definition}` }
}

export interface Call {
  readonly name: string
  readonly sql: string
  readonly values: Value[]
}

/** The call returns a `Found` in the column `answer`. `given` needs `drawn`. */
export function callOf({ name, inputs }: Procedure, given: Readonly<Record<string, Value>>): Call {
  const sql = `CALL ${name}(${inputs.map((_, at) => `$${at + 1}`).join(', ')}, '{}')`
  return { name, sql, values: inputs.map((input) => given[input] ?? null) }
}

/** Joins calls into one, which returns an array of their answers. `batchOf` has made the procedure. */
export function batchCallOf({ name }: Procedure, calls: readonly Call[]): Call {
  const lists = calls.map((call) => [call.name, ...call.values.map((value) => (value === null ? null : String(value)))])
  return { name, sql: `CALL ${name}($1, '[]')`, values: [JSON.stringify(lists)] }
}

function stepText(step: Statements['steps'][number]): string {
  if (typeof step === 'string') return `${withFixedPlan(step)};`
  const end = step.endsIf === undefined ? '' : `EXIT steps WHEN returned ${step.endsIf === 'none' ? '=' : '<>'} '[]';`
  const read = `WITH step AS (${withFixedPlan(step.sql)}) SELECT COALESCE(jsonb_agg(step), '[]') INTO returned FROM step;
    answer = answer || jsonb_build_object('${step.as}', returned); ${end}`
  return step.needs === undefined ? read : `IF answer -> '${step.needs}' <> '[]' THEN ${read} END IF;`
}
