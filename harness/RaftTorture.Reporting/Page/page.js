// What all reports share: a button that copies each command, links that lead into folded text, and the way back in `serve`.
for (const command of document.querySelectorAll('.command')) {
  const button = Object.assign(document.createElement('button'), { type: 'button', className: 'copy', textContent: 'Copy' });
  button.addEventListener('click', () => {
    // navigator.clipboard is missing on plain HTTP, and denied in the sandbox of `serve`.
    getSelection().selectAllChildren(command);
    button.textContent = document.execCommand('copy') ? 'Copied' : 'Selected';
  });
  button.addEventListener('blur', () => { button.textContent = 'Copy'; });
  command.before(button);
}

// Not every browser opens the folds around the target of a link, or of the address after a reload.
function reveal(hash) {
  const target = document.getElementById(hash.slice(1));
  for (let fold = target?.closest('details'); fold; fold = fold.parentElement.closest('details')) fold.open = true;
  return target?.closest('details') && target;
}

for (const link of document.querySelectorAll('a[href^="#"]')) link.addEventListener('click', () => reveal(link.hash));
reveal(location.hash)?.scrollIntoView();

// `serve` shows the files of the store below /files, on this machine only.
if (/^(localhost|127\.0\.0\.1|\[::1\])$/.test(location.hostname) && location.pathname.startsWith('/files/'))
  document.querySelector('nav').prepend(Object.assign(document.createElement('a'), { href: '/', textContent: 'All runs' }));
