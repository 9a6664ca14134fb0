import{c as o,d as r,e as m,f as p}from"./part-GB6GF4H5.js";import"./part-U2VPRJIP.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
