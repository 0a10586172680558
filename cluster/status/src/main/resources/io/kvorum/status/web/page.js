// Cluster data reaches the document only as text nodes. The Content-Security-Policy disables the APIs that parse HTML.
const PATH = '/v1-k3s/status-page';
const POLL_MILLIS = 5000;
const TIMEOUT_MILLIS = 8000;
const HOUR_MILLIS = 3600000;
const SAMPLE_MILLIS = 30000;
const MAX_ROWS = 25;
const SYMBOLS = {good: '✓', warn: '▲', bad: '✕', unknown: '?'};
const HEALTH = {
  healthy: ['good', 'Healthy', 'No check has found a problem with the workloads, the network or the hosts.'],
  degraded: ['warn', 'Degraded', 'No check has found an application that is down, but the site needs attention.'],
  critical: ['bad', 'Degraded', 'Applications are affected.'],
  unavailable: ['bad', 'Unavailable', 'Writes fail. Nodes, workloads and events show the last state that this server knows.'],
};
const CHARTS = [
  {key: 'cpu', title: 'Host CPU', unit: '%', top: 100},
  {key: 'memory', title: 'Host memory', unit: '%', top: 100},
  {key: 'requests', title: 'API requests', unit: '/s'},
  {key: 'writes', title: 'Datastore writes', unit: '/s'},
];

let timer;
let latestRequest = 0;
let lastUpdate;
let siteName = 'Kvorum';
// Ages use the server's clock, because the browser's may differ.
let serverNow;

// Elements

const byId = id => document.getElementById(id);

function fill(node, attributes, children) {
  Object.entries(attributes).forEach(([name, value]) => node.setAttribute(name, value));
  node.append(...children.flat().filter(Boolean));
  return node;
}

function html(selector, ...children) {
  const [tag, ...classes] = selector.split('.');
  return fill(document.createElement(tag), classes.length ? {class: classes.join(' ')} : {}, children);
}

const svg = (tag, attributes, ...children) => fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

const state = (tone, text) => html(`span.state.${tone}`, fill(html('span'), {'aria-hidden': true}, [SYMBOLS[tone]]), html('bdi', text));

const heading = (title, detail) => html('h2', title, ' ', detail && html('small', detail));

const banner = (tone, title, ...content) => html(`div.banner.${tone}`, html('h2', state(tone, title)), ...content);

const table = (titles, rows) => html('table',
  html('thead', html('tr', titles.map(title => html('th', title)))),
  html('tbody', rows.map(cells => html('tr', cells.map(cell => html('td', cell))))));

// Keeps unchanged content, so that an update neither clears a selection nor makes a screen reader repeat it.
function show(id, ...children) {
  const target = byId(id);
  const next = fill(target.cloneNode(), {}, children);
  if (!next.isEqualNode(target)) target.replaceChildren(...next.childNodes);
}

// Formats

const count = (number, noun) => `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;

const rounded = number => number.toLocaleString('en', {maximumFractionDigits: number < 10 ? 1 : 0});

function bytes(size) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(size, 1)) / 10));
  return `${rounded(size / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

function duration(millis) {
  const minutes = Math.floor(millis / 60000);
  if (minutes < 1) return '<1 min';
  if (minutes < 120) return `${minutes} min`;
  return minutes < 48 * 60 ? `${Math.floor(minutes / 60)} h` : count(Math.floor(minutes / (24 * 60)), 'day');
}

const age = time => `${duration(serverNow - Date.parse(time))} ago`;

// Status

const tile = (title, value, ...details) => html('div.card', html('h3', title), html('p.value', value),
  details.map(detail => detail && html('div.muted', detail)));

function quorumTile({present, leader, voters, reachableVoters, toleratedFailures}, isReplicated) {
  const tone = !present ? 'bad' : reachableVoters < voters ? 'warn' : 'good';
  const tolerance = toleratedFailures ? `Tolerates ${count(toleratedFailures, 'failure')}` : 'Tolerates no failure';
  return tile(isReplicated ? 'Quorum' : 'Control plane', state(tone, `${reachableVoters} of ${count(voters, 'server')}`),
    present ? tolerance : isReplicated ? 'No quorum' : 'Datastore unavailable', leader ? `Leader: ${leader}` : 'No leader');
}

function nodesTile({nodeCount, readyNodeCount, quorum}) {
  const tone = !quorum.present || nodeCount === 0 ? 'unknown' : readyNodeCount < nodeCount ? 'warn' : 'good';
  return tile('Nodes', state(tone, `${readyNodeCount} of ${nodeCount} ready`), !quorum.present && 'Last known state');
}

function workloadsTile({workloads, quorum}) {
  if (!workloads) return tile('Workloads', state('unknown', 'Unknown'));
  const tone = workloads.available < workloads.total ? 'bad' : quorum.present ? 'good' : 'unknown';
  return tile('Workloads', state(tone, `${workloads.available} of ${workloads.total} available`), !quorum.present && 'Last known state');
}

function failoverTile({failover}) {
  if (!failover) return tile('Failover', state('unknown', 'Unknown'));
  return tile('Failover', state(failover.surviving < failover.total ? 'warn' : 'good', `${failover.surviving} of ${failover.total} survive`),
    'If any one host is lost');
}

function virtualIpTile(addresses) {
  const holder = ({holders}) => holders.length === 1 ? state('good', `on ${holders[0]}`)
    : state('bad', holders.length ? `on ${holders.join(' and ')}` : 'on no reachable server');
  return html('div.card', html('h3', 'Virtual IP'), addresses.map(each => html('div', html('p.value', each.address), holder(each))));
}

function backupTile({backups, problemDetails}) {
  if (!backups) return tile('Last backup', state('unknown', 'Unknown'));
  const newest = backups.targets.map(target => target.saved).filter(Boolean).sort().at(-1);
  const volumes = backups.volumes ?? [];
  const total = volumes.length + (backups.unsaved ?? []).length;
  const exposed = total - volumes.filter(volume => !volume.noSecondCopy).length;
  if (!newest && total === 0 && backups.volumes && backups.targets.map(target => target.name).join() === 'peers') {
    return tile('Last backup', state('good', 'Not needed'), 'There are no volumes');
  }
  const tone = !newest || exposed > 0 || problemDetails.some(problem => problem.kind.startsWith('Backup')) ? 'warn' : 'good';
  return tile('Last backup', state(tone, newest ? age(newest) : 'None'), backups.targets.length === 0 && 'No target is configured',
    ...backups.targets.map(target => `${target.name}: ${target.saved ? age(target.saved) : 'none'}`),
    total > 0 && `${volumes.filter(volume => volume.time).length} of ${count(total, 'volume')} backed up`,
    exposed > 0 && `${exposed} without a copy on another device`);
}

function datastoreTile({kind, sizeBytes, quotaBytes}) {
  if (sizeBytes == null) return tile('Datastore', kind, 'Size not reported');
  if (!quotaBytes) return tile('Datastore', bytes(sizeBytes), kind);
  const percent = 100 * sizeBytes / quotaBytes;
  const bar = html('div');
  bar.style.width = `${Math.min(100, percent).toFixed(1)}%`;
  return tile('Datastore', bytes(sizeBytes), html('div.meter', bar), `${rounded(percent)}% of ${bytes(quotaBytes)}, ${kind}`);
}

function snapshotTile({local, s3, restoreTest: test}) {
  const [tone, outcome] = test?.skipped ? ['unknown', 'skipped'] : test?.passed ? ['good', 'passed'] : ['bad', 'failed'];
  return tile('Last snapshot', local ? age(local) : 'None', `S3: ${s3 ? age(s3) : 'none'}`,
    test ? state(tone, `Restore test ${outcome}`) : 'No restore test yet', test && age(test.time));
}

function certificateTile(certificate) {
  if (!certificate) return tile('Certificate expiry', 'Unknown');
  const left = Date.parse(certificate.expires) - serverNow;
  return tile('Certificate expiry', left > 0 ? `in ${duration(left)}` : state('bad', 'Expired'), certificate.name);
}

function retrying(server) {
  const count = (server.tasks ?? []).filter(task => task.state === 'retrying').length;
  return count > 0 && html('small', count === 1 ? '1 task retrying' : `${count} tasks retrying`);
}

const serverRow = server => [
  [html('b', server.name), html('small', server.address)],
  [server.reachable ? state('good', 'Reachable') : state('bad', 'Unreachable'), html('small', server.role), retrying(server)],
  [server.version ?? '–', server.lagEntries != null && html('small', `lag ${server.lagEntries.toLocaleString('en')}`)],
];

function nodeState(node, {servers, quorum}) {
  if (!node.ready) return state('bad', 'NotReady');
  if (servers.some(server => server.name === node.name && !server.reachable)) return state('bad', 'Unreachable');
  return state(quorum.present ? 'good' : 'unknown', 'Ready');
}

const nodeRow = (node, status) => [
  [html('b', node.name), html('small', node.roles)],
  nodeState(node, status),
  node.version,
];

const VOLUME_TONES = {Healthy: 'good', Degraded: 'warn', Unavailable: 'bad'};

const copyText = ({node, current, activity, percent}) => `${node} (${current ? '' : 'stale, '}${activity}${percent ? ` ${percent}%` : ''})`;

function showVolumes(volumes = []) {
  byId('volumes').hidden = volumes.length === 0;
  show('volumes', heading('Replicated volumes'), table(['Claim', 'State', 'Copies'], volumes.map(volume =>
    [volume.claim || volume.name, state(VOLUME_TONES[volume.state] ?? 'unknown', volume.state), volume.copies.map(copyText).join(', ')])));
}

// An action marks its commands with backticks.
const remedy = action => html('p.muted', action.split('`').map((part, index) => index % 2 ? html('code', part) : part));

const isCritical = problem => problem.severity === 'critical';

const explained = (problem, prefix = '') => html('li', prefix && html('b', prefix), problem.message, remedy(problem.action));

function showAdvice({advice = [], acknowledged = []}) {
  byId('advice').hidden = advice.length + acknowledged.length === 0;
  show('advice', heading('Advice', 'no action is needed today'),
    html('ul.problems', advice.map(each => explained(each)), acknowledged.map(each => explained(each, 'Acknowledged: '))));
}

function changeRow({time, health, first, problems}) {
  const [tone, title] = HEALTH[health] ?? ['unknown', health];
  return html('li', html('div', state(tone, title), html('small', `${first ? 'server started · ' : ''}${age(time)}`)),
    problems.map(problem => html('p.muted', problem.message)));
}

function showChanges(changes = []) {
  show('changes', heading('Changes of health', changes.length > MAX_ROWS ? `the last ${MAX_ROWS} on this server` : 'last day, on this server'),
    changes.length ? html('ul.problems', changes.slice(0, MAX_ROWS).map(changeRow)) : html('p.muted', 'None yet.'));
}

function showStatus(status) {
  siteName = status.site || siteName;
  show('site', siteName);
  showAdvice(status);
  showChanges(status.changes);
  showVolumes(status.volumes);
  ['facts', 'servers', 'nodes'].forEach(id => byId(id).hidden = !status.health);
  if (!status.health) {
    show('health', banner('unknown', 'Unknown', status.pending ? 'Collecting the status…' : 'The server failed to collect the status. See its log.'));
    document.title = `${siteName} status`;
    return;
  }
  const problems = [...status.problemDetails].sort((one, other) => isCritical(other) - isCritical(one));
  const [tone, title, meaning] = HEALTH[status.health === 'degraded' && problems.some(isCritical) ? 'critical' : status.health];
  document.title = `${SYMBOLS[tone]} ${title} · ${siteName}`;
  show('health', banner(tone, title, html('p', meaning),
    problems.length > 0 && html('ul', problems.map(problem => explained(problem, isCritical(problem) ? 'Critical: ' : '')))));
  show('facts', workloadsTile(status), status.nodeCount > 1 && failoverTile(status),
    status.virtualIps.length > 0 && virtualIpTile(status.virtualIps), backupTile(status),
    quorumTile(status.quorum, status.datastore.kind === 'etcd'), nodesTile(status), datastoreTile(status.datastore),
    ['etcd', 'SQLite'].includes(status.datastore.kind) && snapshotTile(status.snapshots), certificateTile(status.nextExpiry));
  show('servers', heading('Servers'), table(['Name', 'State', 'Version'], status.servers.map(serverRow)));
  show('nodes', heading('Nodes', status.nodeCount > status.nodes.length && `${status.nodes.length} of ${status.nodeCount} shown`),
    table(['Name', 'State', 'Version'], status.nodes.map(node => nodeRow(node, status))));
}

// Workloads and events

function problemRow(problem, detail) {
  return html('li',
    html('div', state('warn', problem.reason), html('small', detail(problem))),
    html('p', problem.object),
    html('p.muted', problem.message));
}

function listNote(resource, list) {
  if (list.forbidden) return `You may not list ${resource} in all namespaces.`;
  if (list.error) return `The server failed to list ${resource}. See its log.`;
  if (list.pending) return `Listing ${resource}…`;
  return serverNow - Date.parse(list.time) > 60000 && `The ${resource} were listed ${age(list.time)}.`;
}

function showProblems(id, data, {title, resources, none, detail}) {
  const lists = resources.map(resource => data[resource]);
  const total = lists.reduce((sum, list) => sum + (list.total ?? 0), 0);
  // Divides the rows among the resources, so that many Deployments do not hide the pods.
  const share = Math.ceil(MAX_ROWS / lists.filter(list => list.total).length);
  const rows = lists.flatMap(list => (list.items ?? []).slice(0, total > MAX_ROWS ? share : MAX_ROWS));
  show(id, heading(title, total > 0 && (total > rows.length ? `${rows.length} of ${total.toLocaleString('en')} shown` : `${total}`)),
    lists.every(list => list.total === 0) && html('p.muted', none),
    rows.length > 0 && html('ul.problems', rows.map(row => problemRow(row, detail))),
    resources.map(resource => listNote(resource, data[resource])).filter(Boolean).map(note => html('p.muted', note)));
}

// Charts

// Splits the points where samples are missing, so that no line is drawn across a gap.
function segments(points) {
  const result = [];
  points.forEach((point, index) => {
    if (index === 0 || point.time - points[index - 1].time > 3 * SAMPLE_MILLIS) result.push([]);
    result.at(-1).push(point);
  });
  return result;
}

function chart({key, title, unit, top}, history, spanMillis) {
  const points = history.filter(point => key in point);
  if (points.length === 0) return html('figure', html('h3', title), html('p.value', '–'));
  const peak = Math.max(...points.map(point => point[key]));
  const x = time => Math.max(0, 100 - 100 * (history.at(-1).time - time) / spanMillis).toFixed(2);
  const y = value => (100 - 100 * value / (top ?? 1.15 * Math.max(peak, 1))).toFixed(2);
  const outages = history.filter(point => !point.quorum)
    .map(point => `M${x(point.time - SAMPLE_MILLIS)},0H${x(point.time)}V100H${x(point.time - SAMPLE_MILLIS)}Z`);
  const lines = segments(points).flatMap(segment => {
    const line = segment.map(point => `L${x(point.time)},${y(point[key])}`).join('');
    const start = x(segment[0].time - SAMPLE_MILLIS);
    const first = `${start},${y(segment[0][key])}`;
    return [svg('path', {class: 'area', d: `M${start},100L${first}${line}V100Z`}), svg('path', {class: 'line', d: `M${first}${line}`})];
  });
  return html('figure',
    html('figcaption', html('h3', title), html('p.value', rounded(points.at(-1)[key]) + unit, ' ', html('small', `peak ${rounded(peak)}${unit}`))),
    svg('svg', {viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': true}, svg('path', {class: 'outage', d: outages.join('')}), lines),
    html('div.axis.muted', html('span', `−${spanMillis / 60000} min`), html('span', 'now')));
}

function showCharts(samples) {
  const history = samples.filter(point => serverNow - point.time <= HOUR_MILLIS);
  if (history.length === 0) {
    show('charts', heading('Last hour'), html('p.muted', 'The charts begin one minute after the server starts.'));
    return;
  }
  const covered = history.at(-1).time - history[0].time;
  const spanMillis = 60000 * ([5, 15, 30].find(minutes => covered < minutes * 60000) ?? 60);
  const outageMillis = history.filter(point => !point.quorum).length * SAMPLE_MILLIS;
  show('charts', heading('Last hour', 'on this server'), html('div.charts', CHARTS.map(each => chart(each, history, spanMillis))),
    outageMillis > 0 && html('p.muted', `Shaded: no quorum, ${duration(outageMillis)} in total.`));
}

// Views

function showCluster(data) {
  serverNow = data.now;
  lastUpdate = new Date();
  showView('cluster');
  show('source', data.status.reportedBy && `Server ${data.status.reportedBy} · `, html('bdi', data.user), ` · updated ${lastUpdate.toLocaleTimeString()}`);
  showStatus(data.status);
  showCharts(data.history);
  showProblems('workloads', data, {
    title: 'Unhealthy workloads',
    resources: ['deployments', 'statefulsets', 'daemonsets', 'pods'],
    none: data.status.workloads?.available < data.status.workloads?.total
      ? 'Some workloads have no available pod, although their stored status does not show it.' : 'None.',
    detail: ({count: restarts, time}) => `${restarts ? `${count(restarts, 'restart')} · ` : ''}created ${age(time)}`,
  });
  showProblems('events', data, {
    title: 'Warning events',
    resources: ['events'],
    none: 'None in the last hour.',
    detail: ({count: times, time}) => `${times > 1 ? `${count(times, 'time')} · ` : ''}${age(time)}`,
  });
}

function showView(id) {
  show('notice');
  byId('cluster').classList.remove('stale');
  byId('cluster').hidden = id !== 'cluster';
  byId('sign-in').hidden = id !== 'sign-in';
  byId('sign-out').hidden = id !== 'cluster' || !sessionStorage.getItem('session');
}

function showSignIn(reason) {
  lastUpdate = undefined;
  showView('sign-in');
  siteName = 'Kvorum';
  show('site', siteName);
  ['source', 'health', 'advice', 'changes', 'facts', 'servers', 'nodes', 'volumes', 'charts', 'workloads', 'events'].forEach(id => show(id));
  show('sign-in-error', reason && `Access denied: ${reason}.`);
  document.title = 'Sign in · Kvorum status';
}

function showOutage(error) {
  const title = error.status ? `This server responds with status ${error.status}` : 'This server is not responding';
  document.title = `${SYMBOLS.bad} No response · ${siteName}`;
  byId('cluster').classList.add('stale');
  show('notice', banner('bad', title, html('p',
    lastUpdate && `The data below is from ${lastUpdate.toLocaleString()}. `,
    'The page keeps trying; reload it if the server has a new certificate. The other servers may still work: run ', html('code', 'k3s status --web'), ' on one of them.')));
}

// Requests

async function request(method, path, authorization) {
  const response = await fetch(PATH + path, {
    method,
    headers: authorization ? {Authorization: authorization} : {},
    signal: AbortSignal.timeout(TIMEOUT_MILLIS),
  });
  if (response.ok) return response.status === 204 ? {} : response.json();
  const body = await response.json().catch(() => ({}));
  throw Object.assign(new Error(body.message), {status: response.status});
}

const isDenied = error => error.status === 401 || error.status === 403;

const sessionHeader = () => sessionStorage.getItem('session') && `StatusSession ${sessionStorage.getItem('session')}`;

// Cancels the next poll and makes the page ignore responses that are in flight.
function stopPolling() {
  clearTimeout(timer);
  return ++latestRequest;
}

async function poll() {
  const id = stopPolling();
  const session = sessionHeader();
  const [data, error] = await request('GET', '/data', session).then(body => [body], failure => [null, failure]);
  if (id !== latestRequest) return;
  if (error && isDenied(error)) {
    sessionStorage.removeItem('session');
    showSignIn((session || error.status === 403) && error.message);
    return;
  }
  timer = setTimeout(() => document.hidden || poll(), POLL_MILLIS);
  if (error) showOutage(error); else showCluster(data);
}

async function signIn(authorization) {
  const id = stopPolling();
  try {
    sessionStorage.setItem('session', (await request('POST', '/session', authorization)).session);
    poll();
  } catch (error) {
    if (id !== latestRequest) return;
    if (isDenied(error)) {
      if (sessionHeader()) poll(); else showSignIn(error.message);
    } else {
      showOutage(error);
      timer = setTimeout(signIn, POLL_MILLIS, authorization);
    }
  }
}

function start() {
  const code = /^#code=([\w-]+)/.exec(location.hash)?.[1];
  history.replaceState(null, '', PATH);
  if (code) signIn(`StatusLink ${code}`); else poll();
}

byId('sign-in').addEventListener('submit', event => {
  event.preventDefault();
  const token = byId('token').value.trim();
  byId('token').value = '';
  if (/^[!-~]+$/.test(token)) signIn(`Bearer ${token}`); else showSignIn('the token contains invalid characters');
});
byId('sign-out').addEventListener('click', () => {
  stopPolling();
  // If the server does not respond, the session is still lost with the only copy of its secret.
  request('DELETE', '/session', sessionHeader()).catch(() => {});
  sessionStorage.removeItem('session');
  showSignIn();
});
document.addEventListener('visibilitychange', () => {
  if (!document.hidden && byId('sign-in').hidden && (lastUpdate || sessionHeader())) poll();
});
addEventListener('hashchange', start);
start();
