import{c as o,d as r,e as m,f as p}from"./part-CQETKEFJ.js";import"./part-HSEWWJ2Z.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
