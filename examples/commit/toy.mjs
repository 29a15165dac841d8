/** Two-phase commit of a withdrawal from three accounts. With --bug a majority is enough. */
const log = (event, fields) => console.log(JSON.stringify({ event, ...fields }))

const balances = { a: 70, b: 20, c: 90 }
const answers = Object.entries(balances).map(([store, balance]) => {
  const answer = balance >= 50 ? 'ready' : 'abort'
  log('voted', { store, answer })
  return answer
})

const needed = process.argv.includes('--bug') ? 2 : 3
const outcome = answers.filter((answer) => answer === 'ready').length >= needed ? 'commit' : 'abort'
log('decided', { outcome })
for (const store of Object.keys(balances)) log('finished', { store, outcome })
