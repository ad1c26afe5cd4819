'use strict';
// The server judges the cluster's health, and this page shows it. Everything from outside becomes text, never markup.
const $ = id => document.getElementById(id);
const CURVE_SECONDS = 120, GAP_MILLIS = 3000, MOST_EVENTS = 200, TIMEOUT_MILLIS = 5000;
const rates = [], latencies = [];
let last = null;

// A replica's id is its place, which may change with the epoch. People go by its number.
const numbers = (cluster, ids) => ids.map(id => cluster.replicas[id]?.number ?? id).join(', ');
const before = r => last?.cluster.replicas.find(other => other.number === r.number);
const answers = r => r.view !== undefined;
const words = label => label.replaceAll('-', ' ');
const sentence = text => text[0].toUpperCase() + text.slice(1);
const count = (n, one, many) => n.toLocaleString() + ' ' + (n === 1 ? one : many);
const duration = seconds => seconds < 90 ? Math.ceil(seconds) + ' s' : Math.ceil(seconds / 60) + ' min';
const time = millis => millis < 1000 ? millis.toFixed(millis < 10 ? 1 : 0) + ' ms' : (millis / 1000).toFixed(1) + ' s';
const times = n => n === 1 ? 'once' : n.toLocaleString() + ' times';

function size(bytes) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return (bytes / 1024 ** power).toFixed(power ? 1 : 0) + ' ' + ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'][power];
}

function element(tag, text, className = '') {
  return Object.assign(document.createElement(tag), { textContent: text, className });
}

// Leaves unchanged text alone, so that it stays selected and screen readers do not repeat it.
function write(node, text) {
  if (node.textContent !== String(text)) node.textContent = text;
}

function event(text) {
  $('events').prepend(element('li', new Date().toLocaleTimeString() + '  ' + text));
  while ($('events').children.length > MOST_EVENTS) $('events').lastChild.remove();
}

// --- the cluster

const stateOf = cluster => cluster.starting ? 'starting' : cluster.state;

function showBanner(state, summary) {
  $('banner').className = state;
  write($('state'), sentence(state));
  write($('summary'), summary);
  document.title = sentence(state) + ' · Quorate cluster';
}

function showState(cluster) {
  showBanner(stateOf(cluster), cluster.starting ? 'Waiting for the replicas.'
    : [cluster.summary, ...cluster.reasons.map(reason => sentence(reason) + '.')].join(' '));
}

function showEpoch(cluster) {
  const epoch = cluster.epoch;
  const tolerance = cluster.crashesOnly
    ? `with a software USIG: ${count(cluster.f, 'replica', 'replicas')} may crash`
    : `tolerates ${count(cluster.f, 'faulty replica', 'faulty replicas')}`;
  write($('epoch'), `${cluster.protocol.toUpperCase()}, ${tolerance}.`
    + ` Feature level ${cluster.level}, service version ${cluster.serviceVersion}. Epoch ${epoch.number}`
    + (epoch.number ? `, since batch ${epoch.begin.toLocaleString()}.` : '.')
    + (epoch.changes.length ? ` Changed since epoch ${epoch.since}: ${epoch.changes.join('; ')}.` : ''));
}

// --- the replicas

// What f+1 replicas have reached, which no liar can raise.
const reached = (cluster, name) => cluster.replicas.map(r => r[name]).filter(Number.isFinite).sort((a, b) => b - a)[cluster.f];

// Estimates when a replica that catches up will be done.
function progress(cluster, r, now) {
  const target = Math.max(reached(cluster, 'executed') ?? 0, r.stable), left = target - r.executed;
  if (r.health !== 'catching-up' || left <= 0) return undefined;
  const start = before(r)?.behind?.start ?? { now, left, executed: r.executed };
  const seconds = (now - start.now) / 1000, rest = left * seconds / (start.left - left);
  const done = Math.max(0, r.executed - start.executed) / Math.max(1, target - start.executed);
  // While a replica receives a whole state it executes nothing, and only it knows how much has arrived.
  const outlook = r.fetching ? ', fetching the state for ' + duration(seconds)
    : rest > 0 && rest < 1e5 ? `, ${Math.floor(100 * done)}% done, about ${duration(rest)} left` : '';
  return { start, done, text: count(left, 'batch', 'batches') + ' behind' + outlook };
}

// A replica that is cut off may still believe that it leads.
function isPrimary(cluster, r) {
  return cluster.replicas.filter(other => other.health === 'ready' && other.primary === r.id).length > cluster.f;
}

function newRow(number, actions) {
  const row = $('replica').content.firstElementChild.cloneNode(true);
  row.dataset.number = number;
  for (const action of actions) {
    const button = element('button', action);
    button.setAttribute('aria-label', action + ' replica ' + number);
    button.onclick = () => button.title ? event(button.title) : act(action, row);
    row.querySelector('.buttons div').append(button);
  }
  return row;
}

async function act(action, row) {
  event('you: ' + action + ' replica ' + row.dataset.number);
  try {
    const answer = await fetch(action + '/' + row.dataset.id, { method: 'POST', headers: { 'X-Quorate': '1' } });
    if (!answer.ok) event(await answer.text());
  } catch (failure) {
    event('the dashboard does not answer');
  }
}

// Rows are updated in place. A button that is replaced loses its focus, and any click in progress.
function showReplicas(cluster) {
  const body = $('replicas');
  $('cluster').classList.toggle('playable', cluster.actions.length > 0);
  cluster.replicas.forEach((r, at) => {
    const row = body.querySelector(`[data-number="${r.number}"]`) ?? newRow(r.number, cluster.actions);
    if (body.rows[at] !== row) body.insertBefore(row, body.rows[at] ?? null);
    showReplica(row, cluster, r);
  });
  while (body.rows.length > cluster.replicas.length) body.deleteRow(-1);
}

function explanation(r) {
  if (r.lie) return sentence(r.lie);
  if (r.behind) return r.behind.text;
  if (answers(r) && r.health !== 'ready') return sentence(r.reason);
  return r.caught ? 'Its peers saw it misbehave, as with a wrong state. They remember that for an hour' : '';
}

function showReplica(row, cluster, r) {
  const part = selector => row.querySelector(selector);
  row.dataset.id = r.id;
  row.className = [...r.conditions, r.leads ? 'primary' : ''].join(' ');
  part('.name').title = r.address;
  write(part('.name b'), 'replica ' + r.number);
  write(part('.name small'), r.leads ? 'primary' : '');
  const tags = new Set([...r.conditions, r.label, ...r.caught ? ['faulty'] : []]);
  part('.tags').replaceChildren(...[...tags].map(tag => element('span', words(tag), 'tag ' + tag)));
  write(part('.state small'), explanation(r));
  Object.assign(part('progress'), { hidden: !r.behind, value: r.behind?.done ?? 0 });
  for (const name of ['view', 'executed', 'pending', 'clients']) write(part('.' + name), r[name]?.toLocaleString() ?? '–');
  write(part('.peers span'), answers(r) ? numbers(cluster, r.connected) || 'none' : '–');
  write(part('.peers small'), r.faulty?.length ? 'accuses ' + numbers(cluster, r.faulty) : '');
  showLog(part('.race'), cluster, r);
  // The attribute "disabled" would take the keyboard's focus away.
  for (const button of row.querySelectorAll('button')) {
    const obstacle = r.obstacles[button.textContent];
    button.ariaDisabled = String(Boolean(obstacle));
    button.title = obstacle ? `cannot ${button.ariaLabel}: ${obstacle}` : '';
  }
}

function showLog(race, cluster, r) {
  race.hidden = !answers(r);
  if (race.hidden) return;
  const low = reached(cluster, 'stable') ?? r.stable, high = Math.max(low + cluster.checkpointInterval, reached(cluster, 'ordered') ?? r.ordered);
  race.title = `stable ${r.stable}, executed ${r.executed}, ordered ${r.ordered}`;
  [r.ordered, r.executed].forEach((value, at) => race.children[at].style.width = Math.max(0, 100 * (value - low) / (high - low)) + '%');
}

// The counters begin at each replica's start.
function showMaps(replicas, now) {
  const body = $('maps').querySelector('tbody');
  while (body.rows.length > replicas.length) body.deleteRow(-1);
  replicas.forEach((r, at) => {
    const row = body.rows[at] ?? body.insertRow(), map = r.map, was = before(r)?.map;
    const growth = name => was && map[name] > was[name] ? `, ${size((map[name] - was[name]) * 1000 / (now - last.now))}/s` : '';
    [
      'replica ' + r.number,
      map.entries.toLocaleString(),
      size(map.bytes),
      size(map.fetched) + growth('fetched'),
      size(map.served) + growth('served'),
      size(map.scrubbed) + (map.scrubRounds ? ', the whole map ' + times(map.scrubRounds) : ''),
      map.damages ? `found ${times(map.damages)}, ${map.damaged ? 'under repair' : 'repaired'}; ${size(map.salvaged)} salvaged` : 'none',
    ].forEach((text, column) => write(row.cells[column] ?? row.insertCell(), text));
  });
  $('maps').hidden = !replicas.length;
}

// --- the curves

// Adds a value to a curve, and returns all values. An undefined value leaves a gap, as a time without any does.
function draw(figure, points, now, value) {
  const previous = points.at(-1);
  points.push({ now, value, isJoined: previous?.value !== undefined && now - previous.now < GAP_MILLIS });
  while (now - points[0].now > CURVE_SECONDS * 1000) points.shift();
  const known = points.filter(point => point.value !== undefined), values = known.map(point => point.value);
  const most = Math.max(10, ...values), power = 10 ** Math.floor(Math.log10(most));
  const top = power * [1, 2, 4, 6, 10].find(step => step * power >= most);
  const ticks = figure.querySelector('.y').children;
  write(ticks[0], top.toLocaleString());
  write(ticks[1], (top / 2).toLocaleString());
  figure.querySelector('.curve').setAttribute('d', known.map((point, at) =>
    `${at && point.isJoined ? 'L' : 'M'}${(point.now - now) / 1000},${100 - 100 * point.value / top}h0`).join(''));
  return values;
}

// A replica counts from its start, and also the old calls that it executes to catch up.
function callsPerSecond(r) {
  const was = before(r), isCurrent = one => Number.isFinite(one?.calls) && !['starting', 'catching-up'].includes(one.health);
  return isCurrent(r) && isCurrent(was) && r.calls >= was.calls ? (r.calls - was.calls) * 1e6 / (r.heardAtMicros - was.heardAtMicros) : undefined;
}

function showRate(cluster, now) {
  const rate = reached(cluster, 'rate'), highest = Math.max(...draw($('rates'), rates, now, rate));
  write($('rates').lastElementChild, rate === undefined ? 'Too few replicas report their calls.'
    : `Now ${count(Math.round(rate), 'call', 'calls')} per second, at most ${Math.round(highest).toLocaleString()}.`);
}

function showLatency(micros, now) {
  const millis = micros === null ? undefined : micros / 1000, all = draw($('latencies'), latencies, now, millis).sort((a, b) => a - b);
  write($('latencies').lastElementChild, millis === undefined ? 'No quorum answers.'
    : `A quorum answered in ${time(millis)}; the median is ${time(all[all.length >> 1])}. A write takes longer, because it is also ordered.`);
}

// --- each second

function showChanges(cluster) {
  const seen = last.cluster.events.at(-1)?.number ?? 0;
  cluster.events.filter(each => each.number > seen).forEach(each => event(each.text));
  if (last.cluster.epoch.number !== cluster.epoch.number) event(`epoch ${cluster.epoch.number} has begun: ${cluster.epoch.changes.join('; ')}`);
  for (const r of cluster.replicas) {
    const was = before(r);
    if (was && was.label !== r.label) event(`replica ${r.number}: ${words(was.label)} → ${words(r.label)}`);
    if (r.map?.damages > was?.map?.damages) event(`replica ${r.number} has found damage in its map`);
    if (r.caught && !was?.caught) event(`replica ${r.number} is accused by its peers`);
    if (r.leads && !was?.leads) event(`replica ${r.number} is the primary`);
  }
  if (stateOf(last.cluster) !== stateOf(cluster)) event('the cluster is ' + stateOf(cluster));
}

function forgetCluster() {
  last = null;
  rates.length = latencies.length = 0;
  $('replicas').replaceChildren();
  $('events').replaceChildren();
  event('another cluster answers at this address');
}

function show(cluster) {
  if (last && last.cluster.id !== cluster.id) forgetCluster();
  const now = performance.now();
  for (const r of cluster.replicas) {
    r.label = cluster.starting && !answers(r) ? 'starting' : r.conditions.find(label => ['killed', 'paused'].includes(label)) ?? r.health;
    r.rate = callsPerSecond(r);
    r.behind = progress(cluster, r, now);
    r.leads = isPrimary(cluster, r);
  }
  showState(cluster);
  showReplicas(cluster);
  showEpoch(cluster);
  showMaps(cluster.replicas.filter(r => r.map), now);
  showRate(cluster, now);
  showLatency(cluster.roundTripMicros, now);
  if (last) showChanges(cluster);
  last = { now, cluster };
}

async function ask() {
  const cluster = await fetch('cluster.json', { signal: AbortSignal.timeout(TIMEOUT_MILLIS) })
    .then(answer => answer.json())
    .catch(() => null);
  setTimeout(ask, 1000);
  document.body.classList.toggle('lost', !cluster);
  if (cluster) show(cluster);
  else showBanner('unknown', 'The dashboard does not answer. The figures below are old.');
}

ask();
