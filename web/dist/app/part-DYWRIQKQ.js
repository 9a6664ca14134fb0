import{c as o,d as r,e as m,f as p}from"./part-LLN3HTDW.js";import"./part-V2W4T72U.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
