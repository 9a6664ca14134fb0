function o(t,c){let e=URL.createObjectURL(c);Object.assign(document.createElement("a"),{href:e,download:t}).click(),setTimeout(()=>URL.revokeObjectURL(e),6e5)}export{o as a};
