import{Ke as b}from"./part-BC764GDK.js";var A={bold:"**",italic:"_",strike:"~~",code:"`"},W={quote:"> ",list:"- "},E="```",f=/[\p{L}\p{N}]/u,m=new RegExp(`(?![${b}])[\\p{L}\\p{N}]`,"u");function y(s,r,l,t){let[e,n]=[r,l];for(;e<n&&/\s/.test(s.charAt(e));)e++;for(;e<n&&/\s/.test(s.charAt(n-1));)n--;let h=c=>m.test(s.charAt(c)),d=e===n;if(d&&s.startsWith(t,n)&&/\S/.test(s.charAt(n-1))&&!s.endsWith(t,n))return{from:e,to:n,insert:"",selected:[n+t.length,n+t.length]};for(;h(e-1)&&(d||h(e));)e--;for(;h(n)&&(d||h(n-1));)n++;s.endsWith(t,e)&&s.startsWith(t,n)&&([e,n]=[e-t.length,n+t.length]);let i=s.slice(e,n).split(`
`),o=c=>c.length>=2*t.length&&c.startsWith(t)&&c.endsWith(t);if(i.some(o)&&i.every(c=>c===""||o(c))){let c=i.map(u=>u.slice(t.length,-t.length)).join(`
`);return{from:e,to:n,insert:c,selected:[e,e+c.length]}}let a=c=>/[_~]/.test(t)&&f.test(s.charAt(c))?" ":"",g=e===n?t+t:i.map(c=>c.replace(/\S(?:.*\S)?/,u=>t+u+t)).join(`
`),p=e+a(e-1).length;return{from:e,to:n,insert:a(e-1)+g+a(n),selected:[p+t.length,p+g.length-t.length]}}function C(s,r,l,t){let e=s.slice(0,r).lastIndexOf(`
`)+1,n=`${s}
`.indexOf(`
`,Math.max(r,l-1)),h=s.slice(e,n).split(`
`),d=h.every(o=>o.startsWith(t)),i=h.map(o=>d?o.slice(t.length):t+o).join(`
`);return{from:e,to:n,insert:i,selected:[r===l?e+i.length:e,e+i.length]}}function T(s,r,l,t){if(t==="quote"||t==="list")return C(s,r,l,W[t]);let e=s.slice(r,l);if(t==="link"){let o=/^https?:\/\/\S+$/i.test(e),a=o?`[](${e})`:`[${e}](https://)`;return{from:r,to:l,insert:a,selected:o||e===""?[r+1,r+1]:[l+3,r+a.length-1]}}if(t!=="codeBlock"&&!(t==="code"&&e.trim().includes(`
`)))return y(s,r,l,A[t]);let[n,h]=[`${E}
`,`
${E}`];if(s.endsWith(n,r)&&s.startsWith(h,l))return{from:r-n.length,to:l+h.length,insert:e,selected:[r-n.length,l-n.length]};let d=o=>/^\n?$/.test(s.charAt(o))?"":`
`,i=d(r-1)+n;return{from:r,to:l,insert:i+e+h+d(l),selected:[r+i.length,l+i.length]}}export{T as a};
