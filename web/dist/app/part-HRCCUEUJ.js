import{c as o,d as r,e as m,f as p}from"./part-W3NKRQNP.js";import"./part-YFTMT4YQ.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
